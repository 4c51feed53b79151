schema: 4 # generated, so it keeps its idle settings and partial partitions
name: leaders that commit nothing do not fill a short Raft log
seed: 125648
duration: 28s
drain: {for: 80s}
cluster:
  nodes: 5
  cpu: exponential(820us)
  disk: {fsync: exponential(9ms)}
  detector:
    - {timeout: 570ms, action: suspect}
    - {timeout: 1700ms}
  client-detector: {timeout: 330ms}
  balancer: {probe: answer, interval: 690ms, rise: 1, on-down: close}
  routing: forward
  keep-clients: true
  sizes: {operations: 7, window: 7, log-slack: 2500B, step-gap: 100us, raft-window: 1}
network: {latency: exponential(36ms), bandwidth: 31MB/s}
queues: {q1: {replication: quorum, election: {pre-vote: false}, delivery-limit: 4}}
exchanges: {e1: {type: topic, alternate: e3}, e2: {type: fanout}, e3: {type: fanout}}
bindings:
  - {exchange: e1, queue: q1, routing-key: "b.#"}
  - {exchange: e1, queue: q1, routing-key: "*.#.#"}
  - {exchange: e2, queue: q1, routing-key: a.b.b}
  - {exchange: e3, queue: q1, routing-key: "#.a.*"}
  - {exchange: e3, queue: q1, routing-key: "a.a.*"}
  - {exchange: e2, queue: q1, routing-key: b.a}
  - {exchange: e3, queue: q1, routing-key: b.a.b}
  - {exchange: e3, queue: q1, routing-key: a}
  - {exchange: e2, to-exchange: e2, routing-key: "a.#"}
  - {exchange: e1, queue: q1, routing-key: "a.#.*"}
producers:
  p1:
    count: 3
    queue: q1
    rate: 2/s
    messages: 54
    mandatory: false
    retry: {timeout: never, backoff: 12ms..100ms, wait: before-attempt}
    connect: n2
    heartbeat-timeout: 390ms
consumers:
  c1:
    queue: q1
    prefetch: unlimited
    service: exponential(1.556s)
    ack: auto
    ack-every: 21
    heartbeat-timers: idle
    after-cancel: reconnect
    weight: 1
    retry: {wait: before-attempt}
faults:
  - {every: exponential(100ms), power-off: leader of q1, restart: exponential(540ms)}
  - {every: exponential(56ms), disconnect: random}
  - {when: {event: disconnected, nth: 1}, after: exponential(470us), disconnect: consumer c1 1}
  - {when: {event: disconnected, nth: 2}, after: exponential(470us), disconnect: consumer c1 1}
  - {when: {event: disconnected, nth: 3}, after: exponential(470us), disconnect: consumer c1 1}
  - {at: 16.374s, power-off: leader of q1, restart: exponential(6ms)}
  - {at: 16.375s, stall: consumer c1, for: exponential(990ms)}
  - {at: 16.375s, stall: consumer c1, for: exponential(130ms)}
  - {at: 1ms, for: 28s, slow-disk: n5, factor: 5}
