name: a quorum queue on three of five nodes
description: The leader dies and does not return. The other two replicas are a majority, and continue.
duration: 20s
drain: {for: 60s}
cluster: {nodes: 5, routing: forward, detector: {timeout: 200ms}}
queues: {orders: {replication: quorum, replicas: 3}}
producers: {web: {queue: orders, rate: 200/s, retry: {timeout: 1s}}}
consumers: {worker: {queue: orders, prefetch: 10, service: 4ms}}
faults:
  - {name: death, at: uniform(6s..8s), kill: n1}
expect: {max-outage: 2s}
check: {messages: 1}
