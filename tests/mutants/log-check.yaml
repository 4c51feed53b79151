name: two members share a log of one node
queues: {orders: {kind: log, partitions: 2}}
producers: {web: {queue: orders, rate: 10/s, keys: 1}}
consumers: {worker: {queue: orders, count: 2, commit: manual, poll-records: 1}}
check: {messages: 2, clients: 2, power-offs: 0, faults: 1, reorderings: 1}
