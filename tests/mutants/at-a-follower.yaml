name: several consumers at one follower
duration: 20s
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum}, logs: {replication: quorum}}
producers: {web: {queue: orders, rate: 100/s}, app: {queue: logs, rate: 20/s}}
consumers:
  worker: {queue: orders, count: 4, prefetch: 1, service: 30ms, connect: n3}
  reader: {queue: logs, ack: auto, connect: n3}
