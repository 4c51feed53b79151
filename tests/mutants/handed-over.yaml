name: Kafka's leader stops, and starts again
profile: kafka-4
duration: 20s
drain: {for: 3m}
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, rate: 5/s}}
faults: [{at: 3s, stop: n1, restart: 1s}]
