name: a second copy takes a confirmed message from a replica that still repairs its log
seed: 52008277
duration: 5s
cluster:
  fencing: true
  nodes: 3
  boot-time: exponential(1ms)
  disk: {fsync: uniform(0s..6ms)}
  sizes: {operations: 1, window: 10, step-work: 2, step-gap: 100us}
  routing: forward
network: {latency: uniform(0s..53ms)}
queues:
  q1: {replication: quorum, election: {on-disconnect: uniform(4ms..530ms)}}
  q2: {replication: quorum}
  q3: {replication: quorum, election: {pre-vote: false}}
  q4: {replication: quorum}
  q5: {}
exchanges: {e1: {type: fanout}}
bindings:
  - {exchange: e1, queue: q1}
  - {exchange: e1, queue: q2}
  - {exchange: e1, queue: q3}
  - {exchange: e1, queue: q4}
  - {exchange: e1, queue: q5}
producers:
  p1: {count: 3, queue: q1, rate: 10/s, retry: {backoff: 8ms..62ms, wait: before-attempt}, connect: balancer}
  p2: {exchange: e1, rate: 2/s, retry: {wait: before-attempt}}
consumers: {c1: {queue: q2, retry: {wait: before-attempt}}}
faults:
  - {every: exponential(430ms), kill: random, in-flight: lost, restart: exponential(69ms)}
  - {every: exponential(580ms), cut: random <-> random, for: 1000ms}
  - {at: 3ms, power-off: 2 random, restart: exponential(120ms)}
  - {at: 1s, corrupt: n1}
  - {at: 1.73s, power-off: n1, restart: exponential(170ms)}
