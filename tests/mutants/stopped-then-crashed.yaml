name: a follower stops in good order, and later loses its power
duration: 8s
cluster: {nodes: 3, controllers: 1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
queues: {orders: {replication: passive, min-in-sync: 3, fsync: never, election: {eligible: true}}}
producers: {web: {queue: orders, rate: 50/s}}
faults:
  - {at: 1s, stop: n2, restart: 100ms}
  - {at: 4s, isolate: n3, for: 3s}
  - {at: 4s, isolate: n1, for: 3s}
  - {at: 4s, power-off: n2, restart: 100ms}
