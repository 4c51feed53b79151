name: the leader alone loses a follower
duration: 20s
cluster: {nodes: 3, controllers: 1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
queues: {orders: {replication: passive, lag-timeout: 2s}}
producers: {web: {queue: orders, rate: 20/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, cut: n1 <-> n2, for: 18s}]
expect: {confirm.max: 2s..3100ms}
