name: an idempotent producer repeats messages after resets and failovers
duration: 8s
cluster: {nodes: 3, controllers: 1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
network: {latency: exponential(3ms)}
queues: {orders: {replication: passive, min-in-sync: 2, deliver-after: all}}
producers: {web: {queue: orders, rate: 200/s, idempotent: true, retry: {errors: retriable, timeout: 2s, backoff: 10ms..50ms}}}
consumers: {worker: {queue: orders}}
faults:
  - {name: reset, every: exponential(1s), disconnect: producer web}
  - {name: death, every: 2s, kill: leader of orders, restart: 100ms}
check: {messages: 1, kills: 1, power-offs: 0, disconnects: 1, suspicions: 0, timeouts: 0}
