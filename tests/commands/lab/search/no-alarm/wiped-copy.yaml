name: a node without its disk loses a new copy before the fsync
seed: 2208
duration: 23s
drain: {for: 60s}
cluster:
  nodes: 3
  disk: {fsync: exponential(21ms)}
  detector: {timeout: 560ms}
  client-detector: {timeout: 1100ms}
  sizes: {log-slack: 390B, step-work: 5, raft-window: 1}
  routing: forward
network: {latency: exponential(24ms), bandwidth: 1MB/s}
queues:
  q1:
    replication: quorum
    election: {on-suspect: uniform(3ms..250ms), pre-vote: false}
    unavailable: reject
    delivery-limit: unlimited
producers:
  p1:
    queue: q1
    rate: 6/s
    messages: 540
    size: 230B
    mandatory: true
    retry: {timeout: never, backoff: 18ms..160ms, wait: before-attempt}
    connect: n1
consumers: {c1: {queue: q1, service: exponential(100ms), dedupe: {window: 65}, retry: {wait: before-attempt}}}
faults:
  - {every: exponential(150ms), power-off: random, restart: exponential(11ms)}
  - {every: exponential(370ms), disconnect: random}
  - {at: 19.863s, disk: wipe, kill: random, in-flight: delivered, restart: exponential(12ms)}
  - {at: 2.3s, for: 17.781s, stall: consumer c1}
