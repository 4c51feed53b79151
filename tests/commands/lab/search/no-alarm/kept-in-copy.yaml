name: a follower already has a message that the leader appends during its copy
seed: 9605584
duration: 900ms
cluster:
  nodes: 4
  disk: {fsync: exponential(6ms)}
  fencing: true
  controllers: 3
  serial-requests: true
  verify: true
  sizes: {step-gap: 4500us}
network: {bandwidth: 2MB/s}
queues:
  q1: {replication: passive, min-in-sync: 2, deliver-after: all, fsync: never}
  q2: {replication: passive, fsync: never}
producers:
  p1:
    queue: q1
    rate: 46/s
    size: 5B
    idempotent: auto
    retry: {backoff: 14ms..84ms, order: random, wait: after-round}
    batch: {linger: 4ms}
  p2: {count: 2, queue: q1, every: lognormal(median 2000us p99 600ms), retry: {wait: before-attempt}}
consumers: {w1: {queue: q1, service: exponential(106ms), connect: n4, retry: {wait: before-attempt}}}
faults:
  - {every: exponential(99ms), from: 500ms, for: exponential(99ms), cut: leader of q1 -> n3}
  - {when: {event: disconnected}, rolling-restart: n3, restart: exponential(25ms)}
  - {when: {event: disconnected, of: n2}, rolling-restart: n2, restart: exponential(25ms)}
  - {when: {event: disconnected}, rolling-restart: n4, restart: exponential(25ms)}
  - {every: exponential(900ms), disconnect: n4}
  - {at: 863ms, power-off: all, restart: 5ms}
