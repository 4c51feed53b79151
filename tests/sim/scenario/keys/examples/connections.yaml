# How producers and consumers connect, give up and reconnect. The consumer's examples mirror the producer's.
# A consumer's stop is measured as the longest gap between deliveries, which includes the 0.1 s between two messages.

# ---- producers ----

- key: producers.p.connect
  value: only n2
  setup: [long, quorum, no-consumer]
  faults: &n2-down [{at: 2s, kill: n2, restart: 2s | 60s}]
  why: The queue keeps working, but the producer waits for its node, which needs up to 0.3 s to rejoin.
  expect: {outage.publish.stopped: 1.9s..2.3s | 59.9s..60.3s}

- key: producers.p.zone
  value: office
  given: &office {cluster.zones: {a: [n1], office: []}, network.between-zones: 10ms | 80ms}
  why: A publish and its confirm each cross between the zones.
  expect: {latency.confirm.p50: 20ms +- 2% | 160ms +- 2%}

- key: producers.p.connect-timeout
  value: 2s | 60s
  setup: [long, quorum, no-consumer]
  given: {cluster.nodes: 5, producers.p.connect: [n2, n3, n1], producers.p.retry.wait: before-attempt}
  faults: &dead-address [{at: 1s, power-off: n3}, {at: 2s, kill: n2}]
  why: The producer loses n2, and waits this long for the silent n3 before it tries n1.
  expect: {outage.publish.stopped: 1.9s..2.1s | 59.9s..60.1s}

- key: producers.p.retry.timeout
  value: 2s | 60s
  setup: [long, silent-leader, patient-clients, no-consumer]
  why: The first unanswered publish times out, and the producer moves to the new leader.
  expect: {outage.publish.stopped: 2s..2.1s | 60s..60.1s}

- key: producers.p.retry.check
  value: 2s | 10s
  setup: [silent-leader, patient-clients, no-consumer]
  given: {duration: 8s | 25s, producers.p.every: 100ms, producers.p.retry.timeout: 1s, faults.1.at: uniform(1s..3s) | uniform(1s..11s),
          cluster.detector.timeout: 200ms}
  runs: 20
  why: The timeout of 1 s is noticed at the next check, after half an interval on average, give or take a fifth of one.
  expect: {outage.publish.stopped: 1.6s..2.45s | 4s..8s}

- key: producers.p.tcp-timeout
  value: 2s | 60s
  setup: [long, silent-leader, patient-clients, no-consumer]
  why: The producer retransmits its next publish for this long, counted from the send or from the first retransmission 0.2 s later.
  expect: {outage.publish.stopped: 2s..2.3s | 60s..60.3s}

- key: producers.p.heartbeat-timeout
  value: 1s | 30s
  setup: [long, silent-leader, no-consumer]
  why: The producer gives up the silent leader after two to three timeouts.
  expect: {outage.publish.stopped: 1.9s..3.1s | 59.9s..90.1s}

- key: producers.p.heartbeat-timers
  value: java
  setup: [long, silent-leader, no-consumer]
  given: {producers.p.heartbeat-timeout: 2s | 40s}
  why: The Java client gives up after 2.25 timeouts of silence.
  expect: {outage.publish.stopped: 4.3s..4.7s | 89.8s..90.2s}

- key: producers.p.retry.backoff
  value: 150ms..200s
  setup: [long, no-consumer]
  given: {producers.p.retry.wait: before-attempt}
  faults: &n1-down [{at: 2s, kill: n1, restart: 2s | 60s}]
  why: The waits double, so the attempts come after 0.15, 0.45, 1.05, 2.25, ..., 38.25 and 76.65 s.
  expect: {outage.publish.stopped: 2.15s..2.35s | 76.55s..76.75s}

- key: producers.p.retry.jitter
  value: 50%
  setup: [long, no-consumer]
  given: {producers.p.retry.backoff: 2s..1h | 60s..1h, producers.p.every: 100ms | 500ms}
  faults: [{at: 2s, disconnect: producer p}]
  runs: 20
  why: The backoff is uniform between 50 % and 150 %. Twenty runs reach the lowest and the highest quarter of that range.
  expect: {lowest outage.publish.stopped: 0.9s..1.5s | 29s..45s, highest outage.publish.stopped: 2.5s..3.1s | 75s..90.1s}

- key: producers.p.retry.order
  value: first
  setup: [long, quorum, no-consumer]
  given: &producer-with-dead-spare
    producers.p.connect: [n1, n2]
    producers.p.retry.backoff: 2s..2s | 60s..60s
    faults: [{at: 1s, kill: n2}, {at: 2s, disconnect: producer p}]
  why: The producer returns to n1 after one backoff, without spending another on the dead n2.
  expect: {outage.publish.stopped: 1.9s..2.1s | 59.9s..60.1s}

- key: producers.p.retry.wait
  value: before-round
  setup: [long, quorum, no-consumer]
  given: *producer-with-dead-spare
  why: The producer waits once, and then tries the dead n2 and n1 without a pause.
  expect: {outage.publish.stopped: 1.9s..2.1s | 59.9s..60.1s}

- key: producers.p.retry.lookup
  value: metadata
  setup: [long, passive, no-consumer]
  given: {cluster.nodes: 5, cluster.detector.timeout: 50ms, producers.p.connect-timeout: 5s | 60s}
  faults: [{at: 1s, power-off: n2}, {at: 5s, kill: n1}]
  why: The producer asks a working node for the new leader, so the silent n2 costs it no connect timeout. Each fault stops it for
    under 0.3 s.
  expect: {outage.publish.stopped: 0s..0.3s}

- key: producers.p.retry.reconnect
  value: 3s..3s | 50s..50s
  setup: [long, no-consumer]
  given: {producers.p.retry.lookup: metadata}
  faults: [{at: 5s | 60s, kill: n1, restart: 4s | 60s}]
  why: The attempts are 75 % to 100 % of this time apart, as in librdkafka. The first two fail, and the third finds the node.
  expect: {outage.publish.stopped: 4.5s..6.1s | 75s..100.1s}

# ---- consumers ----

- key: consumers.c.connect
  value: only n2
  setup: [long, quorum]
  given: {producers.p.connect: n1}
  faults: *n2-down
  why: The queue keeps working, but the consumer waits for its node, which needs up to 0.3 s to rejoin.
  expect: {availability.delivery.max_gap: 2s..2.4s | 60s..60.4s}

- key: consumers.c.zone
  case: distance
  value: office
  setup: [no-prefetch-limit]
  given: *office
  why: A message needs 1 ms to the node, and then crosses between the zones.
  expect: {latency.delivery.p50: 11ms +- 2% | 81ms +- 2%}

- key: consumers.c.zone
  case: list
  value: [b, b, a]
  given: {cluster.zones: {a: [n1], b: []}, consumers.c.count: 3, consumers.c.service: 30ms | 600us}
  faults: [{at: 1ms, kill: zone b}]
  without: {faults: unset}
  why: Two of the three consumers die with zone b. The third processes a third of the messages.
  expect: {throughput.consumed: 33.3 +- 3% | 1667 +- 3%}

- key: consumers.c.connect-timeout
  value: 2s | 60s
  setup: [long, quorum]
  given: {cluster.nodes: 5, producers.p.connect: n1, consumers.c.connect: [n2, n3, n1], consumers.c.retry.wait: before-attempt}
  faults: *dead-address
  why: The consumer loses n2, and waits this long for the silent n3 before it tries n1.
  expect: &two-or-60-seconds {availability.delivery.max_gap: 2s..2.2s | 60s..60.2s}

- key: consumers.c.tcp-timeout
  value: 2s | 60s
  setup: [long, silent-leader, patient-clients]
  given: {producers.p.retry.timeout: 200ms, consumers.c.service: 50ms, faults.1.at: 5020ms}
  why: The consumer acknowledges its job 50 ms after the last delivery, and retransmits that for this long, plus up to 0.2 s.
  expect: {availability.delivery.max_gap: 2s..2.35s | 60s..60.35s}

- key: consumers.c.heartbeat-timeout
  value: 1s | 30s
  setup: [long, silent-leader]
  given: {producers.p.retry.timeout: 200ms}
  why: The consumer gives up the silent leader after two to three timeouts.
  expect: {availability.delivery.max_gap: 2s..3.2s | 60s..90.2s}

- key: consumers.c.heartbeat-timers
  value: java
  setup: [long, silent-leader]
  given: {producers.p.retry.timeout: 200ms, consumers.c.heartbeat-timeout: 2s | 40s}
  why: The Java client gives up after 2.25 timeouts of silence.
  expect: {availability.delivery.max_gap: 4.4s..4.7s | 89.9s..90.2s}

- key: consumers.c.heartbeats
  value: shared
  setup: [long, no-drain]
  given: {cluster.client-detector.timeout: 500ms | 10s, producers.p.messages: 1, consumers.c.service: 3s | 60s}
  why: Every attempt at the only job outlasts three timeouts, and costs a connection. 6 or 3 attempts end in the run, and one more begins.
  expect: {availability.delivery.connections_lost: 6..7 | 3..4}

- key: consumers.c.retry.backoff
  value: 150ms..200s
  setup: [long]
  given: {consumers.c.retry.wait: before-attempt}
  faults: *n1-down
  why: The waits double, so the attempts come after 0.15, 0.45, 1.05, 2.25, ..., 38.25 and 76.65 s.
  expect: {availability.delivery.max_gap: 2.25s..2.45s | 76.65s..76.85s}

- key: consumers.c.retry.jitter
  value: 50%
  setup: [long]
  given: {consumers.c.retry.backoff: 2s..1h | 60s..1h, producers.p.every: 100ms | 500ms}
  faults: [{at: 2s, disconnect: consumer c}]
  runs: 20
  why: The backoff is uniform between 50 % and 150 %. Twenty runs reach the lowest and the highest quarter of that range.
  expect: {lowest availability.delivery.max_gap: 1s..1.6s | 30s..45.5s, highest availability.delivery.max_gap: 2.5s..3.2s | 75s..90.6s}

- key: consumers.c.retry.order
  value: first
  setup: [long, quorum]
  given: &consumer-with-dead-spare
    producers.p.connect: n1
    consumers.c.connect: [n1, n2]
    consumers.c.retry.backoff: 2s..2s | 60s..60s
    faults: [{at: 1s, kill: n2}, {at: 2s, disconnect: consumer c}]
  why: The consumer returns to n1 after one backoff, without spending another on the dead n2.
  expect: *two-or-60-seconds

- key: consumers.c.retry.wait
  value: before-round
  setup: [long, quorum]
  given: *consumer-with-dead-spare
  why: The consumer waits once, and then tries the dead n2 and n1 without a pause.
  expect: *two-or-60-seconds
