name: an isolated leader collects messages, and returns when its successor dies
duration: 6s
cluster: {nodes: 3, routing: forward, detector: {timeout: 200ms}}
queues: {orders: {replication: quorum}}
producers:
  burst: {queue: orders, rate: 500/s, messages: 650, connect: n1, retry: {attempts: 1}}
  web: {queue: orders, rate: 10/s, connect: n3}
faults:
  - {at: 1s, partition: [[n1], [n2, n3]], for: 2s}
  - {at: 2900ms, kill: leader of orders, restart: 3s}
