name: the next replica dies before the leader is fenced
profile: kafka-4
duration: 30s
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, every: 200ms, acks: 1}}
faults: [{at: 3s, kill: n1}, {at: 9s, kill: n2, restart: 20s}]
expect: {confirm.max: 13s..18s}
