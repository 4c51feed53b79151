name: the TTL of the queue is shorter than that of its messages
duration: 5s
queues: {orders: {ttl: 1s}}
producers: {web: {queue: orders, every: 100ms, ttl: 4s}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, kill: consumer worker, restart: 3s}]
