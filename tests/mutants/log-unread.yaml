name: one member has a long time to read two partitions
duration: 1s
drain: {for: 5m}
queues: {orders: {kind: log, partitions: 2}}
producers: {web: {queue: orders, every: 100ms}}
consumers: {worker: {queue: orders, session-timeout: 1s, heartbeat-interval: 300ms}}
