name: a power loss tears a record whose second half is zero
seed: 8
duration: 16s
cluster: {nodes: 4, disk: {bandwidth: 1MB/s}, routing: forward}
network: {latency: exponential(6ms)}
queues: {q1: {replication: quorum}}
producers: {p1: {queue: q1, rate: 4/s, deadline: 1700ms, retry: {backoff: 20ms..93ms, wait: before-attempt}}}
faults:
  - {every: exponential(73ms), power-off: random, disk: wipe, restart: exponential(4ms)}
  - {every: exponential(370ms), power-off: all, restart: exponential(10ms), name: power-off3}
