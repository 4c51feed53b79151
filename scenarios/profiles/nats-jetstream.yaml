name: NATS JetStream
description: >
  A stream with three replicas, and the Go client. Publishes fail during the election, and the application has to retry
  them.
profile: nats-jetstream
duration: 40s
drain: {for: 3m} # until the last fsync
measures: {deadline: 50ms, window: 100ms}
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, connect: n1, rate: 200/s}}
consumers: {worker: {queue: orders}}
faults:
  - {name: death, at: uniform(10s..20s), kill: leader of orders, restart: 10s}
expect: {lost: 0, max-outage: 4s..9500ms}
variants:
  process-dies: {}
  process-dies-elsewhere: # the client is connected to another node
    producers.web.connect: n2
    expect: {lost: 0, max-outage: 4s..9500ms}
  machine-dies: # it confirms before the fsync, so nothing guarantees that a power loss takes no message
    duration: 7m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    expect: {lost: off, messages.lost_total: 0, max-outage: 4m..370s}
  machine-dies-elsewhere:
    duration: 7m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    producers.web.connect: n2
    expect: {lost: off, messages.lost_total: 0, max-outage: 4s..9500ms}
