# The leader of `archive` is on the first node. The leader of `orders` and its simulated producer are on the second.
duration: 16s
drain: {for: 4s}
network: {latency: 5ms}
cluster: {nodes: 3}
queues: {archive: {replication: quorum}, orders: {replication: quorum}}
producers:
  web: {queue: orders, connect: n2, every: 125ms, messages: 112}
