name: The node of my queue is down, and publishing still seems to work. Where are the messages?
description: >
  With a classic queue on RabbitMQ 3.10 or earlier, they are gone: the other nodes confirm messages that they cannot
  route, and discard them. Here the node is killed, restarts after 15 s and takes 4 to 11 s to boot. On average, 4,500
  confirmed messages are lost. RabbitMQ 4.2 and NATS JetStream reject such messages (`unavailable: reject`), so your
  producers notice. If the client buffers them, they arrive late.
profile: rabbitmq-3.10
duration: 60s
cluster: {nodes: 3, boot-time: uniform(4s..11s)}
queues: {orders: {}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders}}
faults:
  - {at: 10s, kill: n1, restart: 15s}
expect: {lost: 3500..5500, availability.publish.max-outage: 0s}
variants:
  drop: {}
  reject:
    profile: rabbitmq-4.2
    expect: {lost: 0, messages.rejected: 3500..5500, availability.publish.max-outage: off}
  buffer:
    profile: none
    expect: {lost: 0, messages.rejected: 0, availability.publish.max-outage: off}
