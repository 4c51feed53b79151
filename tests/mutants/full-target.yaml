name: dead letters for a full queue
duration: 2s
queues:
  orders: {ttl: 100ms, dead-letter: {queue: failed, strategy: at-least-once}}
  failed: {max-length: 1, overflow: reject}
producers: {web: {queue: orders, rate: 10/s}}
