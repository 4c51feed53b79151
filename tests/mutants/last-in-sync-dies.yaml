name: the last replica in sync dies for good, and another one is back
duration: 20s
drain: {heal: none}
cluster: {nodes: 3, controllers: 1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
queues: {orders: {replication: passive, replicas: 2, election: {kind: unclean}}}
producers: {web: {queue: orders, rate: 20/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, kill: n2, restart: 2s}, {at: 2500ms, kill: n1}]
