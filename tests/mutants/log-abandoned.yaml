name: a member ends its session, and another one takes its partition
queues: {orders: {kind: log, partitions: 2}}
producers: {web: {queue: orders, rate: 10/s, keys: 1, retry: {timeout: never}}}
consumers: {worker: {queue: orders, count: 2, commit: manual, recovery: librdkafka, assignment: cooperative-sticky}}
check: {messages: 2, clients: 2, kills: 0, power-offs: 0, disconnects: 1, timeouts: 1, faults: 2, reorderings: 1}
