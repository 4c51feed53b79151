# A crashq reproducer. Repeat it with: crashq replay FILE
crashq: 0.1.0
scheduler: listed
fingerprint: "8fc008e82a6fe9f5afd2193551e775c8"
property: durability
steps: 7
actions:
  - "boot n1"
  - "boot web.1"
  - "timer web.1 arrival"
  - "accept web.1 -> n1"
  - "established web.1 -> n1"
  - "deliver web.1 -> n1 cut 3 power"
  - "deliver n1 -> web.1"
scenario: |
  name: "no fsync"
  seed: 1
  duration: 60s
  warm-up: 0s
  drain:
    for: 30s
    heal: all
  measures:
    window: 1s
    threshold: 99%
    deadline: 5s
  cluster:
    nodes: [n1]
    cpu: 10us
    disk:
      append: 5us
      fsync: lognormal(median 124us p99 447us)
      bandwidth: 500MB/s
    detector:
      kind: heartbeat
      timeout: 2s
    client-detector:
      kind: heartbeat
      timeout: 5s
    partition-handling: pause-minority
    placement: balanced
  network:
    latency: lognormal(median 25us p99 300us)
    bandwidth: 1250MB/s
    loss: 0%
  check:
    messages: 1
    crashes: 0
    power-losses: 1
    restarts: 1
    disconnects: 0
    timeouts: 0
    suspicions: 0
    ticks: 0
    from: boot
    reconnects: unlimited
    states: 10M
    properties: [durability, no-phantom, fifo, one-answer, prefetch, single-leader, no-duplicate, recovery, detection, delivered, answered]
  queues:
    orders:
      replication: none
      durable: true
      fsync: never
      dispatch: round-robin
  producers:
    web:
      count: 1
      queue: orders
      every: 1ms
      messages: 1
      size: 256B
      confirms: true
      mandatory: false
      persistent: true
      max-in-flight: 1000
      deadline: never
      retry:
        timeout: 10s
        attempts: unlimited
        backoff: 100ms..5s
      connect: n1
  consumers:
    worker:
      count: 1
      queue: orders
      prefetch: 1
      service: 500us
      ack: manual
      dedupe:
        window: 0
      reject:
        probability: 0%
        requeue: true
      double-ack: 0%
      connect: n1
  expect:
    lost:
      every-run: "0"
