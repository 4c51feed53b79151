# A simulated producer fills a classic queue on the first node.
duration: 16s
drain: {for: 4s}
network: {latency: 5ms}
cluster: {nodes: 3}
queues: {orders: {}}
producers:
  web: {queue: orders, every: 125ms, messages: 112}
