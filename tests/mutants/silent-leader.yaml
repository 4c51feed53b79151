name: Kafka's leader falls silent in the first fault of a run
profile: kafka-4
duration: 30s
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, rate: 5/s}}
consumers: {worker: {queue: orders}}
faults: [{at: uniform(12s..14s), isolate: n1, for: 12s}]
