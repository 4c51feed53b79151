name: partition-n2+quorum
seed: 1
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, every: uniform(50ms..150ms), connect: n2}}
consumers: {worker: {queue: orders, connect: n2}}
measures: {window: 100ms, deadline: 1s}
cluster: {nodes: 3}
description: a node is cut off from the others for 90 s
duration: 140s
warm-up: 5000ms
drain: {for: 60s}
faults:
  - {at: 10057ms, partition: [[n2], [n3, n1]], for: 90s}
schema: 3
