name: a message for a queue in memory and a durable one
duration: 5s
cluster: {disk: {fsync: 20ms}}
queues: {cache: {durable: false}, orders: {}}
exchanges: {events: {type: fanout}}
bindings: [{exchange: events, queue: cache}, {exchange: events, queue: orders}]
producers: {web: {exchange: events, rate: 100/s}}
faults: [{at: 2s, power-off: n1, restart: 100ms}]
