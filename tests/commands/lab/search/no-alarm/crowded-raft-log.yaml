name: a producer waits behind others for a tiny Raft log
seed: 4
duration: 30s
cluster:
  nodes: 2
  disk: {fsync: 40ms}
  detector: {timeout: 300ms}
  client-detector: {timeout: 500ms}
  sizes: {operations: 1}
  routing: forward
queues: {q1: {replication: quorum}}
producers: {p1: {count: 3, queue: q1, every: lognormal(median 6300us p99 1890ms), retry: {wait: before-attempt}}}
consumers: {c1: {queue: q1, retry: {wait: before-attempt}}}
faults:
  - {every: exponential(67ms), power-off: leader of q1}
