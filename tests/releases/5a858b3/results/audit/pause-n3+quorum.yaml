name: pause-n3+quorum
seed: 1
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, every: uniform(50ms..150ms), connect: n3}}
consumers: {worker: {queue: orders, connect: n3}}
measures: {window: 100ms, deadline: 1s}
cluster: {nodes: 3}
description: a node freezes for 30 s
duration: 55s
warm-up: 5000ms
drain: {for: 60s}
faults:
  - {at: 10057ms, pause: n3, for: 30s}
schema: 3
