name: a leader inherits an open segment with old and young records, and no record follows
duration: 6s
cluster: {nodes: 3, verify: true}
queues: {orders: {kind: log, replication: passive, retention: {time: 3s, segment-time: 10s, check: 20ms}}}
producers: {web: {queue: orders, every: 100ms, messages: 20}}
consumers: {worker: {queue: orders}}
faults: [{at: 2200ms, kill: leader of orders, restart: 100ms}]
