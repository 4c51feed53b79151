name: consumers of different speeds, and one that stalls
duration: 3s
queues: {orders: {}}
producers: {web: {queue: orders, count: 4, rate: 100/s}}
consumers:
  fast: {queue: orders, count: 2, prefetch: 50, service: exponential(2ms)}
  slow: {queue: orders, prefetch: 50, service: exponential(6ms)}
faults:
  - {at: 1s, stall: consumer slow, for: 300ms}
