name: the connection between a leader and the node of a consumer breaks again and again
duration: 6s
cluster: {nodes: 3, routing: forward, detector: {timeout: 100ms}}
queues: {orders: {replication: quorum, delivery-limit: 1}}
producers: {web: {queue: orders, rate: 50/s, messages: 10}}
consumers: {worker: {queue: orders, service: 1s, connect: n3}}
faults: [{every: 1500ms, cut: n1 <-> n3, for: 400ms}, {at: 5s, kill: consumer worker, restart: 100ms}]
expect: {messages.exhausted: 0}
