name: "RabbitMQ 14589: a publish is lost on the way to the leader"
description: >
  RabbitMQ clients publish to any node, and this node forwards their messages to the leader of the queue. If the
  connection between the two nodes breaks, the messages in flight must be sent again. RabbitMQ before 4.2 could forget
  one of them. The leader then waited for it and enqueued none of the later messages:
  https://github.com/rabbitmq/rabbitmq-server/pull/14589 With the bug, publishing stops forever, unless the producer has
  a timeout and connects again (`retry: {timeout: 5s}`). With `routing: redirect`, the client publishes to the leader
  itself, and the broken connection does not matter.
duration: 20s
cluster: {nodes: 3, routing: forward, detector: {timeout: 300ms}}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 200/s, connect: n2, retry: {timeout: never}}}
consumers: {worker: {queue: orders, service: 1ms, connect: n3}}
faults:
  - {name: partition, at: uniform(5s..6s), cut: n1 <-> n2, for: 3s}
expect: {lost: 0}
check: {messages: 1, kills: 0, power-offs: 0, disconnects: 1, suspicions: 1}
variants:
  forwarded: {}
  redirected: {cluster: {routing: redirect}}
