name: the leader dies together with the only follower that has its last messages
duration: 8s
cluster: {nodes: 5}
queues: {orders: {replication: passive, replicas: 3, confirm-after: one}}
producers: {web: {queue: orders, rate: 100/s}}
faults:
  - {at: 1s, degrade: n1 -> n3, latency: +300ms, for: 2s}
  - {at: 2s, kill: n1, in-flight: lost, restart: 4s}
  - {at: 2s, kill: n2, in-flight: lost, restart: 4s}
