name: two groups read a log of one node
cluster: {sizes: {step-work: 2}}
queues: {orders: {kind: log}}
producers: {web: {queue: orders, rate: 10/s}}
consumers: {worker: {queue: orders, commit: manual}, other: {queue: orders, group: other, commit: manual}}
check: {messages: 3, power-offs: 0, faults: 1, reorderings: 1}
