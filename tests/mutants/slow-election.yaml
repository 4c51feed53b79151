# A round trip takes longer than the first wait for an election.
# The oracle judges a slow link only if its latency is at most a quarter of what the detectors tolerate.
duration: 40s
cluster: {nodes: 3, detector: {timeout: 2s}, client-detector: {timeout: 2s}}
network: {latency: 1ms}
queues: {orders: {replication: passive-sync}}
producers: {web: {queue: orders, rate: 2/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 2s, delay: 200ms}, {at: 4.5s, power-off: n1}]
