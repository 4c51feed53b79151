name: two replicas on three nodes, whose connections break
cluster: {nodes: 3}
queues: {orders: {replication: passive, replicas: 2, confirm-after: all}}
producers: {web: {queue: orders, rate: 10/s}}
check: {messages: 1, kills: 0, power-offs: 0, suspicions: 0}
