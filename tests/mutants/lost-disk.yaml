name: a lost disk
description: >
  The leader of a quorum queue loses its disk, while other nodes crash and lose their connections. No confirmed message is lost.
duration: 20s
cluster: {nodes: 3, routing: forward, detector: {timeout: 200ms}, client-detector: {timeout: 500ms}, disk: {fsync: exponential(3ms)}}
network: {latency: exponential(3ms)}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 200/s, retry: {timeout: 500ms}}}
consumers: {worker: {queue: orders, prefetch: 10, service: 2ms}}
faults:
  - {name: wipe, at: uniform(2s..15s), kill: leader of orders, disk: wipe, restart: 100ms}
  - {name: kill, every: exponential(300ms), kill: random, restart: 50ms}
  - {name: power, every: exponential(500ms), power-off: random, restart: 50ms}
  - {name: cut, every: exponential(1s), isolate: random, for: exponential(300ms)}
