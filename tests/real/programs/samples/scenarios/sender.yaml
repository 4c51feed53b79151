# A simulated consumer empties a quorum queue.
duration: 16s
drain: {for: 4s}
network: {latency: 5ms}
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
consumers: {worker: {queue: orders}}
