name: too few replicas are in sync for longer than the deadline of a producer
duration: 8s
cluster: {nodes: 2, controllers: 1, placement: n1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
network: {latency: exponential(3ms)}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, rate: 200/s, idempotent: true, deadline: 1s, retry: {errors: retriable, timeout: 10s, backoff: 1ms..5ms}}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, kill: n2, restart: 3s}]
