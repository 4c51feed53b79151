# A round trip takes longer than the first wait for an election.
duration: 40s
cluster: {nodes: 3, detector: {timeout: 1s}, client-detector: {timeout: 1s}}
network: {latency: 1ms}
queues: {orders: {replication: passive-sync}}
producers: {web: {queue: orders, rate: 2/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 2s, delay: 200ms}, {at: 4.5s, power-off: n1}]
