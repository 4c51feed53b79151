name: the link to a follower is cut between two messages
profile: kafka-4
duration: 30s
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 3}}
producers: {web: {queue: orders, every: 12s}}
faults: [{at: 3s, cut: n1 <-> n2, for: 8s}]
