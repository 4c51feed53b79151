# A simulated producer fills a quorum queue.
duration: 16s
drain: {for: 4s}
network: {latency: 5ms}
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers:
  web: {queue: orders, every: 125ms, messages: 112}
