name: a busy leader still has the paused consumer of an earlier connection
seed: 4
duration: 1s
cluster: {nodes: 2, sizes: {operations: 1, window: 2}, routing: forward}
queues: {q1: {replication: quorum, fsync: {group: 10ms}}}
producers: {p1: {queue: q1, every: lognormal(median 200us p99 60ms)}}
consumers: {c1: {queue: q1, connect: n1, priority: 1}, c2: {queue: q1}}
faults:
  - {at: 200ms, kill: consumer c1 1, restart: 2ms}
