name: one of two members dies for good
duration: 60s
queues: {orders: {kind: log, partitions: 2}}
producers: {web: {queue: orders, every: 200ms}}
consumers: {worker: {queue: orders, count: 2, session-timeout: 1s, heartbeat-interval: 300ms}}
faults: [{at: 5s, kill: consumer worker 1}]
