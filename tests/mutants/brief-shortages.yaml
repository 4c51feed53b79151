name: the in-sync set is too small for moments, between the publishes of an idempotent producer
duration: 8s
cluster: {nodes: 3}
network: {latency: exponential(10ms)}
queues: {orders: {replication: passive, replicas: 2, min-in-sync: 2}}
producers:
  web: {queue: orders, rate: 100/s, max-in-flight: 2, idempotent: true, retry: {errors: retriable, backoff: 1ms..5ms}}
consumers: {worker: {queue: orders}}
faults: [{every: 300ms, disconnect: followers of orders}]
