name: every replica delivers, and nothing is worked on twice
description: >
  An active queue - each of three nodes gets every message from the producer and delivers it - and one consumer that removes
  duplicates. One after another nodes die, lose their power, are isolated and partitioned, at drawn times and for drawn
  lengths; a majority is always there. The consumer works on no message twice, and on each of them. Try it with --runs 2000.
duration: 13s
drain: {for: 30s}
cluster: {nodes: 3, client-detector: {timeout: 500ms}}
queues: {orders: {replication: active, confirm-after: majority}}
producers: {web: {queue: orders, rate: 50/s, messages: 600, retry: {timeout: 2s}}}
consumers: {worker: {queue: orders, prefetch: 10, service: exponential(15ms), dedupe: {}}}
faults:
  - {name: kill, at: uniform(200ms..700ms), crash: 1 random replicas of orders, restart: uniform(10ms..1500ms)}
  - {name: isolated, at: uniform(2200ms..2700ms), isolate: 1 random replicas of orders, for: uniform(100ms..1800ms)}
  - {name: outage, at: uniform(4500ms..5s), crash: 1 random replicas of orders, kind: power, restart: uniform(10ms..1500ms)}
  - {name: partition, at: uniform(6500ms..7s), partition: [[n2, consumer worker], [n1, n3, producer web]], for: uniform(100ms..1800ms)}
  - {name: killed again, at: uniform(8800ms..9300ms), crash: 1 random replicas of orders, restart: uniform(10ms..1500ms)}
  - {name: cut off from the producer, at: uniform(10800ms..11300ms), cut: n3 <-> producer web, for: uniform(100ms..1500ms)}
expect: {missing: 0, messages.unanswered: 0}
