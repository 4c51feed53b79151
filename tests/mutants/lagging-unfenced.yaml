name: the leader loses a follower, and no controller fences it
duration: 12s
cluster: {nodes: 3, detector: {timeout: 10s}}
queues: {orders: {replication: passive, lag-timeout: 4s}}
producers: {web: {queue: orders, rate: 20/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, cut: n1 <-> n2, for: 8s}]
