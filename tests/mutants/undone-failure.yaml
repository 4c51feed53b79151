name: a leader counts a failed delivery while it is cut off, and leads again later
duration: 8s
cluster: {nodes: 3, detector: {timeout: 200ms}}
queues: {orders: {replication: passive, delivery-limit: 1}}
producers: {web: {queue: orders, rate: 50/s, messages: 5}}
consumers: {worker: {queue: orders, service: 2s, connect: n1}}
faults:
  - {at: 1s, partition: [[n1], [n2, n3]], for: 2s}
  - {at: 1050ms, kill: consumer worker, restart: 5s}
  - {at: 5s, stop: leader of orders, restart: 100ms}
  - {at: 7s, kill: consumer worker, restart: 100ms}
expect: {messages.exhausted: 0}
