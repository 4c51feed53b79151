schema: 4 # generated, so it keeps its idle settings and partial partitions
name: a deposed leader counts a failed delivery and is elected again
seed: 7054
duration: 19s
drain: {for: 27s}
cluster:
  nodes: 5
  disk: {fsync: uniform(0s..45ms)}
  detector: {timeout: 380ms}
  client-detector: {timeout: 670ms}
  routing: redirect
  sizes: {window: 9, step-gap: 3500us, forwarded: 2}
network: {latency: exponential(5ms)}
queues: {q1: {replication: quorum, replicas: 3, election: {on-suspect: uniform(3ms..600ms)}, fsync: never}}
producers:
  p1:
    count: 2
    queue: q1
    every: lognormal(median 2450us p99 735ms)
    messages: 710
    mandatory: false
    max-in-flight: 16
    retry: {timeout: never, wait: before-attempt}
    connect: n1
consumers:
  c1:
    count: 2
    queue: q1
    prefetch: 16
    service: 15ms
    ack-every: 8
    reject: {probability: 2%}
    connect: n1
    weight: 4
    retry: {wait: before-attempt}
  c2: {queue: q1, service: exponential(120ms), ack-every: 2, dedupe: {}, weight: 7, retry: {wait: before-attempt}}
faults:
  - {every: exponential(590ms), partition: [[n4, leader of q1], all], for: exponential(1400ms)}
  - {every: 3.167s, from: 0s, disconnect: all}
  - {every: 3.167s, from: 0s, pause: leader of q1, for: 1300ms}
  - {every: 3.167s, from: 1ms, disconnect: all}
  - {at: 7.198s, isolate: consumer c1, for: 1200ms}
  - {at: 7.211s, slow-disk: 2 random, factor: 6, for: exponential(620ms)}
