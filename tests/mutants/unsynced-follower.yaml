name: a follower restarts during a slow fsync, and later loses power
duration: 10s
cluster: {nodes: 2, routing: forward, keep-clients: true, disk: {fsync: 1ms}}
queues: {orders: {replication: passive, confirm-after: all}}
producers: {web: {queue: orders, every: 10ms, messages: 205, connect: n1}}
faults:
  - {at: 2s, slow-disk: n2, factor: 1000, for: 3s}
  - {at: 2100ms, kill: n2, restart: 10ms}
  - {at: 2800ms, power-off: n2, restart: 100ms}
  - {at: 2800ms, kill: n1, restart: 100ms}
