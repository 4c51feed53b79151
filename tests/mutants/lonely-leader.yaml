name: the only follower stays away, and confirms fall back
duration: 60s
cluster: {nodes: 3}
queues: {orders: {replication: passive, replicas: 2, confirm-after: one, fall-back-after: 100ms}}
producers: {web: {queue: orders, rate: 20/s}}
consumers: {worker: {queue: orders, prefetch: 10, service: 4ms}}
faults: [{name: outage, at: uniform(5s..10s), kill: n2, restart: 30s}]
