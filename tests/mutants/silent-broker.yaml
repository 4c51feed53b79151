name: the controller alone loses a follower, and later the leader
duration: 85s
cluster:
  {nodes: 3, controllers: 1, placement: n1, fencing: true, notice-kills: by-detector, detector: {kind: freshness, interval: 200ms, alpha: 700ms}}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 5/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 2s, cut: n2 <-> c1, for: 35s}, {at: 45s, cut: n1 <-> c1, for: 35s}]
