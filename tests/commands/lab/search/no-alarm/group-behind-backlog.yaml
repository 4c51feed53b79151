name: a leader with a backlog serves one group long after the other
seed: 4
duration: 60s
cluster: {nodes: 2, sizes: {operations: 1, step-work: 2, step-gap: 3000us}}
queues: {q1: {kind: log, replication: passive, ship: {delay: 100ms}}}
producers:
  p1: {queue: q1, every: lognormal(median 2600us p99 780ms)}
  p2: {queue: q1, every: lognormal(median 1050us p99 315ms)}
consumers: {c1: {queue: q1}, c2: {queue: q1, group: a, session-timeout: 1s, heartbeat-interval: 200ms}}
