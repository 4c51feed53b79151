# The program has both ends of its queues.
duration: 16s
drain: {for: 4s}
network: {latency: 5ms}
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
