name: a paused leader is stopped
profile: kafka-4
duration: 30s
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, every: 200ms}}
faults: [{at: 3s, pause: n1, for: 5s}, {at: 4s, stop: n1, restart: 12s}]
expect: {confirm.max: 1s..3s}
