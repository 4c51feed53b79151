name: One follower hangs. Why does my whole queue stand still?
description: >
  The leader confirms a message when all in-sync followers have it. So it waits for the silent follower until it considers
  it failed, after two to three times `cluster.detector.timeout` (2s): on average 5 s. With a timeout of 500ms, this takes
  1.3 s. With `confirm-after: one` or in a quorum queue, the other follower is enough, and the queue continues. But a client of a
  quorum queue that is connected to the silent node waits for its own timeout, after 10 to 15 s.
duration: 40s
measures: {deadline: 50ms, window: 100ms}
cluster: {nodes: 3}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders}}
faults:
  - {name: hang, at: uniform(10s..15s), pause: random followers of orders, for: 20s}
expect: {lost: 0, max-outage: 4s..6100ms}
variants:
  confirmed-by-all: {}
  shorter-timeout:
    cluster: {detector: {timeout: 500ms}}
    expect: {lost: 0, max-outage: 1s..1600ms}
  confirmed-by-one:
    queues: {orders: {confirm-after: one}}
    expect: {lost: 0, max-outage: below 300ms}
  quorum:
    queues: {orders: {replication: quorum}}
    expect: {lost: 0, max-outage: below 300ms}
