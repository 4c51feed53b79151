name: the last replica in sync loses its power, and returns before its follower
duration: 8s
cluster: {nodes: 2, controllers: 1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
queues: {orders: {replication: passive, min-in-sync: 2, fsync: never, election: {eligible: true}}}
producers: {web: {queue: orders, rate: 50/s}}
faults:
  - {at: 900ms, slow-disk: n1, factor: 10000, for: 2200ms}
  - {at: 1s, isolate: n2, for: 4s}
  - {at: 3s, power-off: n1, restart: 100ms}
check: {messages: 1, kills: 0, power-offs: 1, disconnects: 1, suspicions: 0, timeouts: 0}
