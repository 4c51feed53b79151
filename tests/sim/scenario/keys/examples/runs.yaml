# The phases of a run, how it is measured, and the keys that choose defaults.

- key: duration
  value: 2s | 1h
  given: {producers.p.every: 10ms | 1s}
  why: 2 s at 100 messages a second, or an hour at one a second.
  expect: {messages.attempted: 200 | 3600}

- key: warm-up
  value: 5050ms | 100050ms
  setup: [long]
  faults: [{at: 1s, kill: n1, restart: 2s | 60s}]
  why: The outage ends within the warm-up. Only the last 15 s or 100 s of messages are measured.
  expect: {outage.publish.longest: 0, latency.confirm.count: 150 | 1000}

- key: delivery-warm-up
  value: 5050ms | 100050ms
  setup: [long]
  faults: [{at: 1s, stall: consumer c, for: 2s | 60s}]
  why: The stall ends within this time. Only the last 15 s or 100 s of deliveries are timed, but every confirm is.
  expect: {outage.processing: 0, latency.completion.count: 150 | 1000, latency.confirm.count: 200 | 2000}

- key: load-offset
  value: 100s | 1h
  setup: [long]
  given: {producers.p: {queue: q, rate: {0s: 0/s, 99s: 0/s, 100s: 10/s, 59m: 10/s, 1h: 50/s}}}
  why: The run of 20 s or 200 s begins where the curve has reached 10/s or 50/s.
  expect: {messages.attempted: 160..240 | 9600..10400}

- key: load-ends
  value: recovered
  setup: [long]
  given: {producers.p.every: 5ms, consumers.c.service: 1ms}
  faults: [{at: 3s, kill: n1, restart: 1s}]
  why: The load of 20 s or 200 s ends soon after the restart, but the throughput describes all of it.
  expect: {throughput.offered: 199..201, time.recovered: 5..9s | 13..20s}

- key: drain.for
  value: 2s | 60s
  given: {consumers.c.service: 900ms}
  why: The consumer works for 6 s or 64 s in all, and needs 0.9 s for each message.
  expect: {messages.consumed: 6 | 71}

- key: drain.heal
  value: none
  faults: [{at: 2s, kill: n1}]
  why: The node never returns, so only the first half of the messages is confirmed.
  expect: {messages.acknowledged: 200 +- 1% | 10000 +- 1%}

- key: measures.window
  value: 10s | 100s
  setup: [long, patient-clients]
  given: {measures.deadline: 100ms}
  faults: [{at: 11s | 110s, pause: n1, for: 6s | 60s}]
  why: There are two windows, and the pause spoils the second.
  expect: {availability.publish.time: 50%}

- key: measures.threshold
  value: 75%
  setup: [long, patient-clients]
  given: {measures.deadline: 100ms, measures.window: 10s | 100s}
  faults: [{at: 11s | 110s, pause: n1, for: 2s | 20s}]
  why: 80 % of the requests in the second window succeed, which is enough.
  expect: {availability.publish.time: 100%}

- key: measures.deadline
  value: 2s | 20s
  setup: [long, patient-clients]
  faults: [{at: 5s, pause: n1, for: 6s | 60s}]
  why: The messages of the pause's first 4 s or 40 s wait too long. They are a fifth of all messages.
  expect: {availability.publish.requests: 79%..81%}

- key: measures.min-outage
  value: 2s | 45s
  setup: [long, patient-clients]
  faults: [{at: 1s, pause: n1, for: 1s | 30s}, {at: 10s | 100s, pause: n1, for: 3s | 60s}]
  why: Only the second pause is long enough to count.
  expect: {outage.publish.count: 1}

- key: profile
  value: rabbitmq-4.2
  given: {cluster.disk.fsync: 50ms}
  why: This version confirms a classic queue's messages without an fsync, so a confirm takes only the round trip.
  expect: {latency.confirm.p50: 2ms +- 5%}

- key: model
  value: journal
  setup: [distant, no-consumer, no-limit-in-flight]
  given: {cluster.nodes: 3, duration: 8s, producers.p.every: 10ms | 400us}
  why: A journal confirms once a majority has the message. That is two round trips, where the broker's unreplicated queue needs one.
  expect: {latency.confirm.p50: 40ms +- 5% | 320ms +- 5%}
