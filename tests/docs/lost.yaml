duration: 1s
queues: {orders: {fsync: never}}
producers: {web: {queue: orders, rate: 10/s}}
faults: [{at: 500ms, power-off: n1, restart: 100ms}]
