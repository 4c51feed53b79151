name: a node with a busy consumer hangs during an election, and then dies
duration: 20s
drain: {for: 60s, heal: none}
cluster: {nodes: 5, routing: forward}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 100/s, messages: 50}}
consumers: {worker: {queue: orders, prefetch: 10, service: 100ms, connect: n5}}
faults: [{at: 1s, pause: n5, for: 3s}, {at: 1100ms, kill: n1}, {at: 3s, kill: n5}]
