name: commits arrive after a rebalance
duration: 6s
drain: {for: 3s}
cluster: {nodes: 1, verify: true}
network: {latency: exponential(10ms)}
queues: {orders: {kind: log, partitions: 4}}
producers: {web: {queue: orders, rate: 100/s}}
consumers:
  app: {queue: orders, count: 3, assignment: cooperative-sticky, commit: manual, heartbeat-interval: 100ms}
faults: [{every: 400ms, stop: consumer app 1, restart: 150ms}]
