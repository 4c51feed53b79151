name: all nodes restart after their logs were trimmed
duration: 5s
cluster: {nodes: 3, routing: forward, sizes: {log-slack: 1KiB}}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 100/s}}
consumers: {worker: {queue: orders, service: 10ms}}
faults: [{every: 1500ms, kill: all, restart: 100ms}]
