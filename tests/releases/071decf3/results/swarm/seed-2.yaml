name: leader dies
duration: 4s
drain: {for: 3s}
measures: {deadline: 50ms}
cluster:
  nodes: 3
  boot-time: exponential(3ms)
  detector: {kind: freshness, interval: 3s, window: 55, alpha: 220ms}
  client-detector: {timeout: 720ms}
  balancer: {probe: answer, on-down: keep}
  disk-free-limit: 2KiB
  fencing: true
  controllers: 3
  replica-timeout: 520ms
  elect-last-fenced: true
  handover-lag: 11ms..47ms
  serial-requests: true
  routing: redirect
  verify: true
  sizes: {operations: 2, window: 16, log-slack: 89B}
queues:
  orders:
    replication: passive
    confirm-after: primary
    ship: {every: 1s}
    election: {on-suspect: uniform(13ms..500ms)}
    rejoin: empty
    delivery-limit: 1
    memory-per-message: 180B
producers:
  web:
    queue: orders
    every: 50ms
    size: 9B
    priority: 3
    headers: {kind: b, x-zone: a}
    mandatory: false
    persistent: false
    retry: {timeout: never, backoff: 5ms..300ms}
    connect: n3
    connect-timeout: 2800ms
    socket-buffer: 35KiB
consumers:
  worker:
    queue: orders
    prefetch: 1
    service: exponential(115ms)
    reject: {probability: 18%, method: crash, poison-every: 2}
    after-disconnect: give-up
    retry: {backoff: 5ms..350ms, jitter: 49%, order: random}
faults:
  - {name: backlog, at: 1s, stall: consumer worker, for: 1s}
  - {name: "node 1, rack a", at: 1.8s, kill: leader of orders, restart: 1s}
expect: {lost: 0}
seed: 2
network: {latency: uniform(0s..15ms)}
exchanges: {e1: {type: topic}}
bindings:
  - {exchange: e1, queue: orders, routing-key: a.b, arguments: {kind: a}}
  - {exchange: e1, queue: orders, routing-key: a.a.a, arguments: {kind: a}}
  - {exchange: e1, queue: orders, routing-key: "*.*", arguments: {kind: a}}
