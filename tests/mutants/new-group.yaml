name: the only member of a new group dies before its first commit
profile: kafka-4
duration: 20s
cluster: {nodes: 1}
queues: {orders: {}}
producers: {web: {queue: orders, every: 100ms}}
consumers: {worker: {queue: orders, new-group: true, commit-interval: 30s, session-timeout: 6s, heartbeat-interval: 1s}}
faults: [{at: 3s, kill: consumer worker 1, restart: 2s}]
check: {messages: 1, faults: 1, kills: 0, power-offs: 0, timeouts: 1}
