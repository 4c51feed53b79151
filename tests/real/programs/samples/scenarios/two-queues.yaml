# Two simulated producers fill two quorum queues.
duration: 16s
drain: {for: 4s}
network: {latency: 5ms}
cluster: {nodes: 3}
queues: {orders: {replication: quorum}, invoices: {replication: quorum}}
producers:
  web: {queue: orders, every: 125ms, messages: 112}
  billing: {queue: invoices, every: 250ms, messages: 56}
