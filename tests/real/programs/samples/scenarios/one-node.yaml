# The program has both ends of its queues, on a single node.
duration: 16s
drain: {for: 4s}
network: {latency: 5ms}
cluster: {nodes: 1}
queues: {orders: {}}
