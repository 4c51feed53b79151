name: a partition without replication loses records that a paused member has read, and gets more new ones
duration: 12s
cluster: {nodes: 1}
queues: {orders: {kind: log, fsync: never}}
producers: {web: {queue: orders, every: 50ms}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, pause: consumer worker, for: 8s}, {at: 1s, power-off: n1, restart: 1s}]
check: {messages: 2, power-offs: 1, faults: 1}
