name: the leader fails once
duration: 20s
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, every: 100ms}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, kill: leader of orders}]
check: {messages: 1, faults: 1, reorderings: 0, properties: [leader-returns, delivered]}
