name: two messages, one kill, one suspicion
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 1000/s}}
consumers: {worker: {queue: orders, service: 100us}}
check: {messages: 2, kills: 1, suspicions: 1, power-offs: 0, disconnects: 0, faults: 2, reorderings: 0}
