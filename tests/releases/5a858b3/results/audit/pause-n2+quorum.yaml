name: pause-n2+quorum
seed: 1
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, every: uniform(50ms..150ms), connect: n2}}
consumers: {worker: {queue: orders, connect: n2}}
measures: {window: 100ms, deadline: 1s}
cluster: {nodes: 3}
description: a node freezes for 30 s
duration: 55s
warm-up: 5000ms
drain: {for: 60s}
faults:
  - {at: 10057ms, pause: n2, for: 30s}
schema: 3
