name: the leader dies while it waits for a dead follower
profile: kafka-4
duration: 30s
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, every: 200ms}}
consumers: {worker: {queue: orders, client: kafka}}
faults: [{at: 3s, kill: n3, restart: 22s}, {at: 5s, kill: n1}]
expect: {availability.delivery.max_gap: 21s..26s}
