name: two replicas that clients keep, one crash, one disconnect
description: >
  An active queue on two nodes: the producer sends its message to both, and the consumer takes it from both and works on it once.
  A node may crash at any moment and come back, and a connection may break at any other. Nothing confirmed is lost, and
  nothing is worked on twice. Two million states.
cluster: {nodes: 2}
queues: {orders: {replication: active, confirm-after: all}}
producers: {p: {queue: orders, every: 1ms, messages: 1}}
consumers: {c: {queue: orders, prefetch: 1, dedupe: {}}}
check: {messages: 1, crashes: 1, disconnects: 1, from: settled}
