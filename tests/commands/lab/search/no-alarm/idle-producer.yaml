name: a producer without messages connects again and again
seed: 205826
duration: 3s
drain: {for: 190s}
cluster:
  nodes: 3
  boot-time: exponential(19ms)
  detector: {timeout: 1200ms}
  client-detector:
    kind: phi
    interval: 210ms
    window: 29
    threshold: 1
    min-deviation: 35ms
    acceptable-pause: 120ms
  routing: redirect
  sizes: {operations: 8, raft-window: 2}
network: {latency: exponential(7ms), bandwidth: 1MB/s, loss: 0.8%}
queues:
  q1:
    replication: quorum
    election: {on-suspect: uniform(1ms..440ms)}
    dispatch: consistent-hash
    delivery-limit: unlimited
exchanges: {e1: {type: topic}, e2: {alternate: e1}, e3: {alternate: e2}, e4: {type: topic, alternate: e3}}
bindings:
  - {exchange: e2, to-exchange: e3, routing-key: "a.#.b"}
  - {exchange: e2, to-exchange: e3, routing-key: "a.*.a"}
  - {exchange: e1, queue: q1, routing-key: "*.#"}
producers:
  p1:
    exchange: e2
    routing-key: a.b
    closed-loop: {in-flight: 36}
    messages: 4
    mandatory: true
    retry: {timeout: never}
    connect: n2
consumers: {c1: {queue: q1, prefetch: unlimited, ack-every: 20, connect: n2, weight: 1}}
faults:
  - {every: exponential(670ms), kill: n3, in-flight: drawn, restart: exponential(74ms)}
  - when: {event: candidate, nth: 1}
    after: exponential(6900us)
    degrade: n3 <-> all
    latency: +130ms
    for: exponential(1400ms)
  - when: {event: candidate, nth: 6}
    after: exponential(6900us)
    degrade: n3 <-> all
    latency: +130ms
    for: exponential(1400ms)
  - when: {event: candidate, nth: 7}
    after: exponential(6900us)
    degrade: n3 <-> all
    latency: +130ms
    for: exponential(1400ms)
  - when: {event: candidate, nth: 8}
    after: exponential(6900us)
    degrade: n3 <-> all
    latency: +130ms
    for: exponential(1400ms)
  - when: {event: candidate, nth: 9}
    after: exponential(6900us)
    degrade: n3 <-> all
    latency: +130ms
    for: exponential(1400ms)
