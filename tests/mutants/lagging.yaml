name: the leader alone loses a follower
duration: 50s
cluster: {nodes: 3, controllers: 1, fencing: true, notice-kills: by-detector, detector: {timeout: 1s}}
queues: {orders: {replication: passive, lag-timeout: 4s}}
producers: {web: {queue: orders, rate: 20/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, cut: n1 <-> n2, for: 48s}]
expect: {confirm.max: 4s..6100ms}
