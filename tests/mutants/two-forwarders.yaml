name: two producers wait for a leader, and one loses its connection
duration: 4s
cluster: {nodes: 3, routing: forward, sizes: {step-work: 2, step-gap: 2ms}}
queues: {orders: {replication: quorum}}
producers:
  web: {queue: orders, rate: 50/s, connect: n3}
  shop: {queue: orders, rate: 50/s, connect: n3}
consumers: {worker: {queue: orders}}
faults:
  - {at: 1s, kill: leader of orders, restart: 1s}
  - {at: 1090ms, disconnect: producer shop}
