name: nothing confirmed by all is lost, whatever fails one at a time
description: >
  A passive queue whose confirms wait for the whole in-sync set. One after another, and each when the one before is just over,
  nodes die, lose their power, are isolated and partitioned, at drawn times and for drawn lengths; a majority is always there.
  No confirmed message is lost, and no epoch has two primaries. Try it with --runs 2000.
duration: 13s
drain: {for: 30s}
cluster: {nodes: 3, detector: {timeout: 200ms}, client-detector: {timeout: 500ms}}
queues: {orders: {replication: passive, confirm-after: all}}
producers: {web: {queue: orders, rate: 50/s, retry: {timeout: 2s}}}
consumers: {worker: {queue: orders, prefetch: 10, service: exponential(15ms)}}
faults:
  - {name: kill, at: uniform(200ms..700ms), crash: primary of orders, restart: uniform(10ms..1500ms)}
  - {name: isolated primary, at: uniform(2200ms..2700ms), isolate: primary of orders, for: uniform(100ms..1800ms)}
  - {name: outage, at: uniform(4500ms..5s), crash: 1 random replicas of orders, kind: power, restart: uniform(10ms..1500ms)}
  - {name: partition, at: uniform(6500ms..7s), partition: [[n2], [n1, n3]], for: uniform(100ms..1800ms)}
  - {name: outage of the primary, at: uniform(8800ms..9300ms), crash: primary of orders, kind: power, restart: uniform(10ms..1500ms)}
  - {name: isolated replica, at: uniform(10800ms..11300ms), isolate: 1 random replicas of orders, for: uniform(100ms..1500ms)}
expect: {missing: 0, messages.unanswered: 0}
variants:
  slow:
    network: {latency: uniform(1ms..40ms)}
    queues: {orders: {ship: {every: 100ms}}}
  five:
    cluster: {nodes: 5}
    network: {latency: uniform(1ms..10ms)}
