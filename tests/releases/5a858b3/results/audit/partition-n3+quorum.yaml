name: partition-n3+quorum
seed: 1
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, every: uniform(50ms..150ms), connect: n3}}
consumers: {worker: {queue: orders, connect: n3}}
measures: {window: 100ms, deadline: 1s}
cluster: {nodes: 3}
description: a node is cut off from the others for 90 s
duration: 140s
warm-up: 5000ms
drain: {for: 60s}
faults:
  - {at: 10057ms, partition: [[n3], [n1, n2]], for: 90s}
schema: 3
