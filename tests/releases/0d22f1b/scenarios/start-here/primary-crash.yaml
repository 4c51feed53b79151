name: primary crash, four ways to replicate
description: >
  A queue on three nodes, fed with the recorded traffic of a real cluster. While the consumer stalls, the node that leads the
  queue dies: what had the broker confirmed that nobody has any more, and for how long can nobody publish? The asynchronous
  primary ships to its backups ten times a second, so what it takes with it is what it confirmed since the last batch: on
  average the rate times 50 ms, here 10 messages.
duration: 17s
drain: {for: 20s}
measures: {window: 100ms, deadline: 50ms}
cluster: {nodes: 3}
network: {latency: empirical(../data/quorum-confirm-latency.csv)}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, arrivals: ../data/arrivals.csv}}
consumers: {worker: {queue: orders, prefetch: 10, dedupe: {window: 10000}}}
faults:
  - {name: backlog, at: 9s, stall: consumer worker, for: 3s}
  - {name: kill, at: uniform(10s..12s), crash: primary of orders, restart: 4s}
variants:
  active: {queues: {orders: {replication: active, confirm-after: all}}}
  async: {queues: {orders: {confirm-after: primary, ship: {every: 100ms}}}}
  semi-sync: {queues: {orders: {confirm-after: one}}}
  sync: {queues: {orders: {confirm-after: all}}, expect: {lost: 0}}
