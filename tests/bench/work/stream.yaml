name: a steady stream
duration: 30s
queues: {orders: {}}
producers: {web: {queue: orders, rate: 1000/s}}
consumers: {worker: {queue: orders, prefetch: 10, service: 100us}}
variants:
  single: {duration: 60s}
  passive: {cluster: {nodes: 3}, queues: {orders: {replication: passive}}}
  quorum: {cluster: {nodes: 3}, queues: {orders: {replication: quorum}}}
  backlog: {duration: 15s, cluster: {nodes: 3}, queues: {orders: {replication: quorum}}, consumers: {worker: {service: 2ms}}}
