name: dead letters for a queue on another node
duration: 2s
cluster: {nodes: 2}
queues:
  orders: {home: n1, ttl: 100ms, dead-letter: {queue: failed}}
  failed: {home: n2}
producers: {web: {queue: orders, rate: 10/s}}
