name: a follower returns while the repeated publishes of an idempotent producer arrive
duration: 8s
cluster: {nodes: 2, controllers: 1, placement: n1, fencing: true, detector: {timeout: 1s}}
network: {latency: exponential(20ms)}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, rate: 200/s, idempotent: true, retry: {errors: retriable, timeout: 10s, backoff: 1ms..5ms}}}
consumers: {worker: {queue: orders}}
faults: [{every: 1s, kill: n2, restart: 500ms}]
