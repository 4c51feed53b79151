name: dead letters for a queue on another node
duration: 2s
cluster: {nodes: 2}
queues:
  orders: {ttl: 100ms, dead-letter: {queue: failed}}
  failed: {}
producers: {web: {queue: orders, rate: 10/s}}
