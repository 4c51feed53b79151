name: confirms that fall back, against fixed settings
description: >
  A follower's disk is a thousand times slower for 3 s in every 10 s. The leader then loses power, or is cut off from
  the other nodes. Falling back to asynchronous replication keeps confirms fast, but a partitioned leader then loses as
  many messages as a fully asynchronous leader. Adding a third replica is nearly as fast, and loses nothing.
duration: 40s
measures: {deadline: 100ms, window: 100ms}
cluster: {nodes: 3, detector: {timeout: 500ms}, client-detector: {timeout: 1s}}
queues: {orders: {replication: passive, replicas: 2, confirm-after: one}}
producers: {web: {queue: orders, rate: 50/s, retry: {timeout: 5s}}}
consumers: {worker: {queue: orders, prefetch: 10}}
faults:
  - &lag {name: lag, every: 10s, slow-disk: n2, factor: 1000, for: 3s}
  - &backlog {name: backlog, at: 15s, stall: consumer worker, for: 20s}
  - {name: failure, at: uniform(20s..30s), power-off: n1, restart: 3s}
expect: {lost: 0}
variants:
  power-sync:
    expect: {lost: 0, availability.publish.requests: below 80%}
  power-async: {queues.orders.confirm-after: primary, expect: {lost: off, messages.lost_total: 0}} # in these runs; there is no guarantee
  power-fall-back:
    queues.orders.fall-back-after: 50ms
    expect: {lost: off, messages.lost_total: 0, availability.publish.requests: above 80%, availability.fall_back.at_risk: 3s..12s}
  power-three: {queues.orders.replicas: 3}
  cut-sync:
    faults: &cut [*lag, *backlog, {name: failure, at: uniform(20s..30s), partition: [[n1], [n2, n3]], for: 3s}]
  cut-async: {faults: *cut, queues.orders.confirm-after: primary, expect: {lost: 20..120}}
  cut-fall-back: {faults: *cut, queues.orders.fall-back-after: 50ms, expect: {lost: 20..120}}
  cut-fall-back-2s: {faults: *cut, queues.orders.fall-back-after: 2s, expect: {lost: off, messages.lost_total: 0, availability.publish.requests: below 85%}}
  cut-three: {faults: *cut, queues.orders.replicas: 3}
