# A crashq reproducer. Repeat it with: crashq replay FILE
crashq: 0.1.0
scheduler: timed
seed: 1
fingerprint: "d57061cb70c454f758a85542b40342d9"
property: durability
steps: 1073
expectation: "lost = 0"
scenario: |
  name: "leader dies (async)"
  seed: 1
  duration: 4s
  warm-up: 0s
  drain:
    for: 3s
    heal: all
  measures:
    window: 1s
    threshold: 99%
    deadline: 50ms
  cluster:
    nodes: [n1, n2, n3]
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
  queues:
    orders:
      replication: passive
      replicas: 3
      confirm-after: primary
      recovery: passive
      catch-up: true
      ship:
        every: 1s
        delay: 0s
      durable: true
      fsync: each
      dispatch: round-robin
  producers:
    web:
      count: 1
      queue: orders
      every: 50ms
      messages: unlimited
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
  faults:
    -
      name: backlog
      at: 1s
      stall: consumer worker
      for: 1s
    -
      name: "node 1, rack a"
      at: 1.8s
      crash: primary of orders
      kind: process
      disk: keep
      in-flight: delivered
      restart: 1s
  expect:
    lost:
      every-run: "0"
