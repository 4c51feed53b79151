name: "Ra 637: a follower reports messages as written that it has replaced"
description: >
  A quorum queue's leader is cut off. The others elect a new leader, which later replaces the old leader's last
  messages. In RabbitMQ before version 4.3.3, the old leader then still reported its old, higher position as written. So
  the new leader confirmed messages that no majority had on disk, and a power loss removed them:
  https://github.com/rabbitmq/ra/pull/637. Here ten reports are published after the link is repaired, and the old leader
  loses power as soon as the first one is confirmed. The worker is unavailable meanwhile. Without the bug, none is lost.
  `tests/mutants/run quorum-written-stays-high` plants the bug in crashq's broker, which then loses up to ten reports.
duration: 60s
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum}}
producers:
  web: {queue: orders, every: 200ms, messages: 70, retry: {attempts: 1}}
  reports: {queue: orders, connect: n2, count: 10, every: 25s}
consumers: {worker: {queue: orders}}
faults:
  - {name: link, at: 9s, cut: n1 <-> n3, for: 12s}
  - {name: apart, at: 10s, cut: n1 <-> n2, for: 11s}
  - {name: follower, when: {event: elected, of: n2}, kill: n3, restart: 30s}
  - {name: backlog, at: 24s, kill: consumer worker, restart: 30s}
  - {name: power, when: {event: confirmed, of: n2}, power-off: n1, restart: 5s}
  - {name: leader, at: 30s, kill: n2, restart: 25s}
expect: {lost: 0}
check: {from: 24900ms, messages: 1, kills: 0, power-offs: 1, disconnects: 0, suspicions: 0, restarts: 0}
