name: a Java producer loses its connection with two batches in flight
profile: kafka-4
cluster: {nodes: 1}
queues: {orders: {}}
producers: {web: {queue: orders, every: 20ms, idempotent: false}}
check: {messages: 2, disconnects: 1, faults: 1}
