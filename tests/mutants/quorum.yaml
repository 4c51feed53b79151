name: a quorum queue
description: >
  One follower is cut off from the leader, so it lacks messages. Then the leader dies, and the other follower has them. The
  consumer is slower than the producer, so that messages wait.
duration: 20s
cluster: {nodes: 3, routing: forward, detector: {timeout: 200ms}}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 200/s, retry: {timeout: 500ms}}}
consumers: {worker: {queue: orders, prefetch: 10, service: 6ms}}
faults:
  - {name: apart, at: 5s, cut: n1 <-> n3, for: 4s}
  - {name: death, at: uniform(6s..8s), kill: n1, restart: 5s}
check: {messages: 1}
