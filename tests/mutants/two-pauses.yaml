name: the leader pauses twice, and its followers only suspect it
duration: 20s
cluster: {nodes: 3, routing: forward, detector: [{kind: phi, action: suspect}, {kind: heartbeat, timeout: 15s}]}
network: {latency: exponential(10ms)}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 10/s}}
faults:
  - {at: 2s, pause: n1, for: 8s}
  - {at: 15s, pause: n1, for: 1s}
