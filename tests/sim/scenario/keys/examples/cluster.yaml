# Nodes, their disks and their alarms. A message has 256 bytes.

- key: cluster.nodes
  value: 5 | 15
  setup: [long, quorum, no-consumer]
  faults: [{at: 2s, kill: [n2, n3], restart: 6s | 60s}]
  without: {cluster.nodes: 3}
  why: A majority survives the loss of two followers, so publishing never stops.
  expect: {outage.publish.stopped: 0}

- key: cluster.placement
  value: n2
  setup: [long]
  given: {cluster.nodes: 3}
  faults: [{at: 2s, kill: n2, restart: 2s | 60s}]
  why: The queue is on n2, so it is down for as long as that node.
  expect: {outage.publish.stopped: 1.9s..2.1s | 59.9s..60.1s}

- key: cluster.boot-time
  value: 2s | 60s
  setup: [long]
  faults: [{at: 2s, kill: n1, restart: 1s}]
  why: The node is down for 1 s, and then boots.
  expect: {outage.publish.stopped: 2.9s..3.1s | 60.9s..61.1s}

- key: cluster.cpu
  value: 20ms | 400us
  setup: [no-consumer, patient-clients, no-drain]
  why: The node can accept 1 s / 20 ms or 1 s / 400 us messages a second.
  expect: {throughput.confirmed: 50 +- 3% | 2500 +- 3%}

- key: cluster.connect
  value: 100ms | 20ms
  setup: [no-consumer, patient-clients]
  given: {duration: 40s, producers.p.count: 10 | 500, producers.p.every: 100ms | 2s, producers.p.connect-timeout: 1m,
          producers.p.retry.backoff: 1100ms..1100ms}
  faults: [{at: 20s, kill: n1, restart: 1s}]
  why: All producers return after 1.1 s, and accepting them takes 1 s or 10 s. The last one's message was due within one interval of
    the kill.
  expect: {latency.confirm.max: 1.95s..2.2s | 9s..11.2s}

- key: cluster.partition-handling
  value: ignore
  setup: [long, passive]
  given: {cluster.detector.timeout: 100ms}
  faults: [{at: 2s, partition: [[n1], [n2, n3]], for: 6s | 60s}]
  why: The majority elects a leader within 0.4 s. The old one keeps serving until the nodes have reconnected, up to 1.2 s after the
    partition.
  expect: {two_primaries: 5.6s..7.2s | 59.6s..61.2s}

- key: cluster.minority
  value: stop
  setup: [long, no-consumer]
  given: {cluster.nodes: 3, cluster.detector.timeout: 100ms, queues.r: {replication: passive}}
  faults: [{at: 2s, partition: [[n1], [n2, n3]], for: 6s | 60s}]
  why: n1 shuts down within 0.4 s, and takes its unreplicated queue with it. It looks for a majority once a second.
  expect: {queues.q.outage.publish.stopped: 5.6s..7.3s | 59.6s..61.3s}

- key: cluster.notice-kills
  value: by-detector
  setup: [long, passive, patient-clients]
  given: {cluster.detector.timeout: 1s | 30s}
  faults: [{at: 5s, kill: n3}]
  why: Confirms wait for the dead follower until the detector fires, after two to three timeouts.
  expect: {outage.publish.stopped: 1.9s..3.1s | 59.9s..90.1s}

- key: cluster.disk.append
  value: 20ms | 1s
  setup: [long]
  given: {producers.p.every: 2s}
  why: A confirm takes the round trip of 2 ms, and one write.
  expect: {latency.confirm.p50: 22ms +- 2% | 1002ms +- 2%}

- key: cluster.disk.fsync
  value: 20ms | 1s
  setup: [long, no-consumer]
  given: {producers.p.every: 2s}
  why: A confirm takes the round trip of 2 ms, and one fsync.
  expect: {latency.confirm.p50: 22ms +- 2% | 1002ms +- 2%}

- key: cluster.disk.bandwidth
  value: 1MB/s | 10MB/s
  setup: [long, no-consumer]
  given: {producers.p.every: 2s, producers.p.size: 100kB | 10MB}
  why: Writing a message takes 0.1 s or 1 s. The network adds 2 ms or 10 ms.
  expect: {latency.confirm.p50: 102ms +- 2% | 1010ms +- 2%}

- key: cluster.memory
  value: 38400B | 1920kB
  setup: [no-consumer]
  given: {cluster.alarm-check: 10ms}
  why: 150 or 7,500 messages fit. The messages of the next 10 ms get in before the check.
  expect: &fits-150-or-7500 {messages.acknowledged: 150..153 | 7500..7570}

- key: queues.q.memory-per-message
  value: 1kB
  setup: [no-consumer]
  given: {cluster.memory: 150kB | 7500kB, cluster.alarm-check: 10ms}
  why: 150 or 7,500 messages fit, although they have only 256 bytes each.
  expect: *fits-150-or-7500

- key: cluster.disk.capacity
  value: 48kB | 2400kB
  setup: [no-consumer]
  given: {cluster.alarm-check: 10ms}
  why: A message takes 320 bytes with its record header, so 150 or 7,500 messages fit.
  expect: *fits-150-or-7500

- key: cluster.disk-free-limit
  value: 48kB | 2400kB
  setup: [no-consumer]
  given: {cluster.disk.capacity: 96kB | 4800kB, cluster.alarm-check: 10ms}
  why: The disk has room for 300 or 15,000 messages, and half of it must stay free.
  expect: *fits-150-or-7500

- key: cluster.alarm-check
  value: 3s
  setup: [no-consumer]
  given: {cluster.memory: 12800B | 640kB}
  why: The memory is full after 0.5 s, but the node accepts messages until its check at 3 s.
  expect: {messages.acknowledged: 300 +- 2% | 15000 +- 2%}
