queues: {orders: {}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders}}
check:
  messages: 0
  clients: 0
  kills: 101
  power-offs: unlimited
  disconnects: -1
  timeouts: 101
  crashes: 1
  faults: 101
  reorderings: any
  for: 0s
  from: start
  states: 0
  properties: [durabilty, throughput, colour]
