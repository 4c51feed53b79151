name: damaged disks
description: >
  Logs are damaged and disks fail, while other nodes crash and lose their connections. A queue loses confirmed messages only if too
  many logs are damaged at the same time, and then reports it.
duration: 10s
drain: {for: 40s}
cluster: {nodes: 3, routing: forward, detector: {timeout: 200ms}, client-detector: {timeout: 500ms}, disk: {fsync: exponential(3ms)}}
network: {latency: exponential(3ms)}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 100/s, retry: {timeout: 500ms}}}
consumers: {worker: {queue: orders, prefetch: 10, service: 12ms}}
faults:
  - {name: damage, every: exponential(1s), corrupt: random, record: last}
  - {name: error, every: exponential(3s), disk-error: random, for: 50ms}
  - {name: kill, every: exponential(300ms), kill: random, restart: 50ms}
  - {name: cut, every: exponential(1s), isolate: random, for: exponential(300ms)}
check: {messages: 1, corruptions: 2, disk-errors: 1, power-offs: 0, disconnects: 0, suspicions: 0}
