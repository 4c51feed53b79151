name: two messages enter while a follower fetches the first one
profile: kafka-4
duration: 1s
cluster: {nodes: 2, controllers: 1}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, every: 1ms, messages: 2}}
