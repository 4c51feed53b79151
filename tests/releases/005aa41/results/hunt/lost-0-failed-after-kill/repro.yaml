# A crashq reproducer. Repeat it with: crashq replay FILE
crashq: 0.1.0
scheduler: timed
seed: 1
fingerprint: "817bbd1810cea15b27f2c4764241a85a"
property: durability
steps: 457
expectation: "lost = 0"
scenario: |
  name: "lost = 0 failed after kill"
  model: broker
  seed: 1
  duration: 2s
  warm-up: 0s
  drain:
    for: 30s
    heal: all
  measures:
    window: 1s
    threshold: 99%
    deadline: 5s
  cluster:
    nodes: 3
    boot-time: 0s
    cpu: 10us
    connect: 0s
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
    routing: forward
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
      ship:
        every: 1s
        delay: 0s
      election:
        on-suspect: 0s
        on-disconnect: 0s
      recovery: passive
      catch-up: true
      min-in-sync: 1
      unavailable: buffer
      durable: true
      fsync: each
      dispatch: round-robin
      delivery-limit: unlimited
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
      ack-every: 1
      reject:
        probability: 0%
        requeue: true
        poison-every: never
      double-ack: 0%
      connect: n1
      weight: 1
  faults:
    - name: stall1
      at: 1s
      stall: consumer worker
    - name: kill2
      at: 1.8s
      kill: leader of orders
      disk: keep
      in-flight: delivered
  expect:
    lost: 0
