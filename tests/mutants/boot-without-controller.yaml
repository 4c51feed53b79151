name: a follower restarts while the controller is down
profile: kafka-4
duration: 20s
cluster: {nodes: 2, controllers: 1}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, every: 200ms}}
faults: [{at: 1s, kill: c1, restart: 9s}, {at: 2s, kill: n2, restart: 2s}]
check: {messages: 1, kills: 2, faults: 2}
