name: unclean elections alternate between two counts of failed deliveries
seed: 183542
duration: 25s
drain: {for: 95s}
cluster:
  nodes: 5
  disk: {fsync: 2ms}
  detector: {timeout: 360ms}
  client-detector: {kind: monitor, interval: 240ms, poll: 320ms}
  routing: forward
  sizes: {log-slack: 170B, step-work: 2, step-gap: 1400us}
network: {latency: exponential(1ms), loss: 0.3%}
queues:
  q1:
    replication: passive
    replicas: 2
    election: {on-suspect: uniform(3ms..150ms), kind: unclean}
    catch-up: false
    deliver-after: all
    unavailable: reject
    fsync: {group: 4ms}
    delivery-limit: 4
producers:
  p1:
    queue: q1
    rate: 1/s
    messages: 550
    mandatory: true
    persistent: false
    retry: {timeout: 1200ms, attempts: 14, backoff: 12ms..600ms, wait: before-attempt}
    connect: only n1
    socket-buffer: none
  p2:
    queue: q1
    rate: 1/s
    messages: 450
    mandatory: true
    retry: {timeout: 3600ms, attempts: 16, backoff: 6ms..470ms, wait: before-attempt}
    connect: balancer
    heartbeat-timeout: 930ms
  p3: {queue: q1, every: 1.137s, messages: 720, mandatory: true, retry: {timeout: never, wait: before-attempt}, connect: balancer}
consumers:
  c1:
    queue: q1
    prefetch: 1
    service: exponential(12.501s)
    reject: {probability: 15%, poison-every: 25}
    connect: n5
    after-disconnect: continue
    heartbeats: shared
    retry: {wait: before-attempt}
faults:
  - {every: exponential(510ms), cut: leader of q1 -> all, for: exponential(1100ms)}
  - {every: exponential(1500ms), kill: consumer c1 1, in-flight: drawn, restart: exponential(270ms)}
  - {when: {event: catch-up-started, nth: 1}, kill: all, in-flight: lost, restart: exponential(970ms)}
  - {when: {event: catch-up-started, nth: 2}, kill: all, in-flight: lost, restart: exponential(970ms)}
  - {when: {event: catch-up-started, nth: 3}, kill: all, in-flight: lost, restart: exponential(970ms)}
  - {when: {event: catch-up-started, nth: 4}, kill: all, in-flight: lost, restart: exponential(970ms)}
  - {at: 1ms, for: 25s, latency: +29ms, degrade: all <-> all}
