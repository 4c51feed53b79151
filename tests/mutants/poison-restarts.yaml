name: all nodes restart between the failed deliveries of a message
duration: 10s
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum, delivery-limit: 5}}
producers: {web: {queue: orders, rate: 100/s, messages: 20}}
consumers: {worker: {queue: orders, prefetch: 1, service: 100ms, reject: {poison-every: 2}}}
faults: [{every: 2s, kill: all, restart: 100ms}]
