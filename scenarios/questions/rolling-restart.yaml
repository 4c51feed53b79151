name: What do clients notice of a rolling restart?
description: >
  The queue changes its leader two or three times. Each time, publishing is interrupted for 0.1 s, and nothing is lost. A node
  that is stopped closes its connections, so its clients reconnect at once. If you switch the machines off instead, clients
  notice it only when the restarted machine resets their connection, and publishing is interrupted for 33 s on average.
profile: rabbitmq-4.2
duration: 80s
measures: {deadline: 50ms, window: 100ms}
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, connect: n1, rate: 100/s}}
consumers: {worker: {queue: orders}}
faults:
  - {name: upgrade, at: uniform(1s..5s), rolling-restart: all, restart: 20s, gap: 3s}
expect: {lost: 0, max-outage: 100ms..300ms, queues.orders.leader_changes: 2..3}
variants:
  stopped: {}
  switched-off:
    faults.upgrade.how: power-off
    expect: {lost: 0, max-outage: 30s..45s, queues.orders.leader_changes: off}
