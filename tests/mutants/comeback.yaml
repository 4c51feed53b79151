name: a deposed leader is elected again while the target of its dead letters is full
duration: 8s
drain: {for: 60s}
cluster: {nodes: 3, routing: forward, verify: true}
queues:
  orders: {replication: quorum, ttl: 100ms, dead-letter: {queue: failed, strategy: at-least-once, resend-after: 2s}}
  failed: {replication: quorum, max-length: 1, overflow: reject}
producers: {web: {queue: orders, rate: 3/s}}
consumers: {worker: {queue: failed, prefetch: 1}}
faults:
  - {at: 100ms, stall: consumer worker, for: 7s}
  - {every: 700ms, until: 7s, disconnect: leader of orders}
