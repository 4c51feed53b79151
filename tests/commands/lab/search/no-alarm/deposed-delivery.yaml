schema: 4 # generated, so it keeps its idle settings and partial partitions
name: a deposed leader delivers a message without the flag
seed: 209359
duration: 13s
drain: {for: 30s}
cluster:
  nodes: 6
  disk: {append: exponential(38us), fsync: uniform(0s..5ms)}
  detector: {timeout: 990ms}
  client-detector: {timeout: 820ms}
  sizes: {window: 13, step-work: 4, forwarded: 5}
network: {latency: exponential(16ms)}
queues:
  q1:
    replication: passive
    election: {on-suspect: uniform(2ms..710ms)}
    min-in-sync: 3
    unavailable: reject
    dispatch: consistent-hash
  q2:
    replication: passive
    replicas: 3
    confirm-after: one
    ship: {every: 270ms}
    election: {on-suspect: uniform(1ms..600ms)}
  q3:
    replication: passive
    election: {on-suspect: uniform(15ms..410ms)}
    durable: false
    fsync: {group: 20ms}
    delivery-limit: 2
producers:
  p1: {count: 3, queue: q1, rate: 1/s, messages: 560, mandatory: false, retry: {timeout: never, wait: before-attempt}, connect: n5}
  p2:
    count: 3
    queue: q2
    every: lognormal(median 40650us p99 12195ms)
    messages: 4
    mandatory: true
    retry: {timeout: never, wait: before-attempt}
    connect: n5
consumers:
  c1: {queue: q1, prefetch: 1, service: exponential(867ms), double-ack: 4%, connect: n3, retry: {wait: before-attempt}}
  c2: {count: 3, queue: q2, service: exponential(197ms), double-ack: 8%, retry: {wait: before-attempt}}
faults:
  - {every: exponential(480ms), kill: n1, in-flight: drawn, restart: 3ms}
  - {when: {event: disconnected, nth: 5}, power-off: leader of q1, restart: 370ms}
  - {when: {event: disconnected, nth: 7}, power-off: leader of q1, restart: 370ms}
  - {when: {event: disconnected, nth: 10}, power-off: leader of q1, restart: 370ms}
  - {when: {event: disconnected, nth: 11}, power-off: leader of q1, restart: 370ms}
  - {when: {event: disconnected, nth: 17}, power-off: leader of q1, restart: 370ms}
  - {when: {event: disconnected, nth: 18}, power-off: leader of q1, restart: 370ms}
  - {every: exponential(1400ms), slow-disk: all, factor: 8, for: 100ms}
  - {every: exponential(1700ms), disconnect: leader of q1}
  - {every: 1.301s, from: 0s, cut: all -> leader of q1, for: 4100ms}
  - {every: 1.301s, from: 3ms, disconnect: 1 random followers of q1}
  - when: {event: follows, nth: 1}
    rolling-restart: all
    how: kill
    gap: 250ms
    wait: none
    restart: exponential(300ms)
  - when: {event: follows, nth: 2}
    rolling-restart: all
    how: kill
    gap: 250ms
    wait: none
    restart: exponential(300ms)
