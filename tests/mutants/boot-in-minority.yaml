name: a follower restarts while three of five combined controllers are down
profile: kafka-4
duration: 30s
cluster: {nodes: 5}
queues: {orders: {replication: passive, replicas: 2}}
producers: {web: {queue: orders, every: 200ms}}
faults: [{at: 2s, kill: [n3, n4, n5], restart: 20s}, {at: 5s, kill: n2, restart: 2s}]
