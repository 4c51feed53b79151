name: durability broken after stall
seed: 8
duration: 1s
cluster: {nodes: 3, sizes: {operations: 1, step-work: 2}}
queues: {q1: {replication: passive, confirm-after: primary, ship: {delay: 200ms}}, q2: {replication: quorum}}
producers: {p1: {queue: q1, every: lognormal(median 600us p99 180ms)}}
consumers: {c1: {queue: q1}, c2: {queue: q2}}
faults:
  - {at: 700ms, stall: consumer c2}
