name: one second
duration: 1s
queues: {orders: {}}
producers: {web: {queue: orders, rate: 100/s}}
consumers: {worker: {queue: orders}}
