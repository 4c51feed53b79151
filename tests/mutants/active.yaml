name: the replicas of an active queue fail one after the other
duration: 30s
cluster: {nodes: 3}
queues: {orders: {replication: active, confirm-after: majority}}
producers: {web: {queue: orders, rate: 10/s}}
consumers: {worker: {queue: orders, dedupe: {}}}
faults:
  - {at: 1s, kill: n3, restart: 28s}
  - {at: 25s, kill: n2, restart: 1s}
