seed: 17541
duration: 42s
drain: {for: 32s}
cluster:
  nodes: 3
  boot-time: exponential(10ms)
  detector: {timeout: 310ms}
  client-detector: {timeout: 780ms}
  sizes: {operations: 36, window: 31, log-slack: 1800B, forwarded: 8, raft-window: 6}
queues:
  q1:
    replication: quorum
    election:
      on-suspect: uniform(4ms..100ms)
      on-disconnect: uniform(4ms..1000ms)
      timeout: uniform(630ms..2100ms)
    fsync: {group: 1ms}
    dispatch: least-loaded
    delivery-limit: unlimited
producers:
  p1:
    count: 2
    queue: q1
    every: lognormal(median 24450us p99 7335ms)
    messages: 630
    mandatory: true
    deadline: 2400ms
    retry: {timeout: 2200ms, attempts: 15, backoff: 8ms..810ms}
    connect: n1
consumers:
  c1: {queue: q1, prefetch: 5, service: exponential(11ms), reject: {poison-every: 32}, connect: n2}
  c2: {queue: q1, prefetch: 3, service: 5s, connect: n2}
faults:
  - {every: exponential(150ms), kill: consumer c1, in-flight: drawn, restart: 1ms}
  - {at: 1ms, for: 42s, latency: +21ms, degrade: n1 <-> all}
