name: retention removes a record before its group has read it
queues: {orders: {kind: log, retention: {size: 1KiB, segment-size: 1KiB}}}
producers: {web: {queue: orders, rate: 10/s, size: 1KiB}}
consumers: {worker: {queue: orders, commit: manual}}
check: {messages: 2, kills: 0, power-offs: 0, disconnects: 1, timeouts: 1, faults: 2, reorderings: 3}
