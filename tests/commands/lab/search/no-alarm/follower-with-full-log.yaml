schema: 4 # generated, so it keeps its idle settings and partial partitions
name: a follower whose log is full of uncommitted entries catches up
seed: 125695
duration: 28s
drain: {for: 75s}
cluster:
  nodes: 5
  cpu: exponential(480us)
  disk: {fsync: exponential(9ms)}
  detector:
    - {timeout: 570ms, action: suspect}
    - {timeout: 1700ms}
  client-detector: {timeout: 380ms}
  balancer: {probe: answer, interval: 230ms, on-down: close}
  routing: forward
  keep-clients: true
  sizes: {operations: 7, window: 2, log-slack: 2500B, raft-window: 1}
network: {latency: exponential(52ms)}
queues:
  q1: {replication: quorum, election: {on-suspect: uniform(11ms..150ms), pre-vote: false}, delivery-limit: 4}
exchanges: {e1: {type: topic, alternate: e3}, e2: {type: fanout}, e3: {}}
bindings:
  - {exchange: e1, queue: q1, routing-key: "b.#"}
  - {exchange: e1, queue: q1, routing-key: "*.#.#"}
  - {exchange: e2, queue: q1, routing-key: a.b.b}
  - {exchange: e3, queue: q1, routing-key: "#.a.*"}
  - {exchange: e3, queue: q1, routing-key: "a.a.*"}
  - {exchange: e1, queue: q1, routing-key: b.a}
  - {exchange: e3, queue: q1, routing-key: b.a.b}
  - {exchange: e3, queue: q1, routing-key: a}
  - {exchange: e3, to-exchange: e2, routing-key: "a.#"}
  - {exchange: e3, queue: q1, routing-key: "a.#.*"}
producers:
  p1:
    count: 3
    queue: q1
    rate: 1/s
    messages: 54
    mandatory: false
    retry: {timeout: never, backoff: 12ms..100ms, wait: before-attempt}
    connect: n2
consumers:
  c1:
    queue: q1
    prefetch: unlimited
    service: exponential(1.556s)
    ack: auto
    ack-every: 21
    heartbeat-timers: idle
    after-disconnect: continue
    heartbeats: shared
    retry: {backoff: 7ms..320ms, wait: before-attempt}
faults:
  - {every: exponential(100ms), kill: leader of q1, in-flight: delivered, restart: exponential(540ms)}
  - {every: exponential(200ms), disconnect: random}
  - {when: {event: disconnected, nth: 1}, after: exponential(470us), disconnect: consumer c1 1}
  - {when: {event: disconnected, nth: 2}, after: exponential(470us), disconnect: consumer c1 1}
  - {when: {event: disconnected, nth: 3}, after: exponential(470us), disconnect: consumer c1 1}
  - {at: 16.374s, power-off: 2 random, restart: exponential(59ms)}
  - {at: 16.375s, stall: consumer c1, for: exponential(990ms)}
  - {at: 16.375s, stall: consumer c1, for: exponential(130ms)}
