name: The leader's disk hangs. Why does no other node take over?
description: >
  The leader still sends heartbeats, so the other nodes consider it alive. Nothing can be published until the disk works
  again: 20 s. If you kill the leader after 5 s, another node takes over when its lease expires, and the interruption
  lasts 15 s. The producer then sends its unconfirmed messages again, although consumers had received them, and 990 are
  processed twice. A RabbitMQ quorum queue keeps working, because the two followers form a majority.
profile: lavinmq
duration: 40s
measures: {deadline: 50ms, window: 100ms}
cluster: {nodes: 3}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, connect: n1, rate: 200/s}}
consumers: {worker: {queue: orders}}
faults:
  - {name: hang, at: 10s, slow-disk: leader of orders, factor: 100000, for: 20s}
expect: {lost: 0, max-outage: 20s..21s, queues.orders.leader_changes: 0}
variants:
  wait: {}
  kill-the-leader:
    faults:
      - {name: hang, at: 10s, slow-disk: leader of orders, factor: 100000, for: 20s}
      - {name: operator, at: 15s, kill: leader of orders, restart: 20s}
    expect: {lost: 0, max-outage: 11s..21s, duplicated: 800..1001, queues.orders.leader_changes: off}
  quorum:
    profile: rabbitmq-4.2
    queues: {orders: {replication: quorum}}
    expect: {lost: 0, max-outage: below 300ms, queues.orders.leader_changes: off}
