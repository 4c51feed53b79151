name: the leader dies while one consumer is active and another one stands by
duration: 10s
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum, single-active-consumer: true}}
producers: {web: {queue: orders, rate: 50/s, connect: n2}}
consumers:
  first: {queue: orders, prefetch: 5, service: 30ms, connect: n2}
  second: {queue: orders, prefetch: 5, service: 30ms, connect: n3}
faults: [{at: 3s, kill: leader of orders, restart: 3s}]
