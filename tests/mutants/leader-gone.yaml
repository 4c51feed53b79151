name: Kafka's leader dies for good
profile: kafka-4
duration: 20s
drain: {for: 10m, heal: none}
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, rate: 5/s, deadline: never}}
faults: [{at: 3s, kill: n1}]
