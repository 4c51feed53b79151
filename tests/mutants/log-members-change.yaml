name: members of a busy group stop and return, and the others give partitions up
duration: 6s
drain: {for: 3s}
cluster: {nodes: 1, verify: true}
network: {latency: exponential(10ms)}
queues: {orders: {kind: log, partitions: 4}}
producers: {web: {queue: orders, rate: 100/s}}
consumers:
  app: {queue: orders, count: 3, assignment: cooperative-sticky, commit-interval: 2s, heartbeat-interval: 100ms}
faults: [{every: 900ms, stop: consumer app 1, restart: 300ms}]
