name: the leader dies while a follower returns to the in-sync set
duration: 4s
cluster: {nodes: 3}
queues: {orders: {replication: passive, confirm-after: all, replicas: 2}}
producers: {web: {queue: orders, rate: 10/s}}
faults:
  - {at: 0s, degrade: n1 <-> n2, latency: 50ms}
  - {at: 0s, degrade: n1 <-> n3, latency: 50ms}
  - {at: 1s, kill: n2, restart: 500ms}
  - {at: uniform(1800ms..2100ms), kill: n1, in-flight: lost, restart: 2s}
