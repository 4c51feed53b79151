name: a poll takes longer than its timeout
duration: 30s
queues: {orders: {kind: log}}
producers: {web: {queue: orders, rate: 100/s, messages: 30}}
consumers: {worker: {queue: orders, service: 1s, poll-timeout: 5s}}
