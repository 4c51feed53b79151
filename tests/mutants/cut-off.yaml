name: the leader is isolated
description: >
  The leader is isolated for ten seconds. Its detectors must notice the silence much earlier, and another node takes
  over.
duration: 20s
cluster: {nodes: 3, detector: {timeout: 500ms}, client-detector: {timeout: 500ms}}
queues: {orders: {replication: passive, confirm-after: all}}
producers: {web: {queue: orders, rate: 50/s, retry: {timeout: 500ms}}}
consumers: {worker: {queue: orders, prefetch: 1, service: 1ms}}
faults:
  - {name: split, at: 5s, isolate: leader of orders, for: 10s}
expect: {max-outage: < 8s}
