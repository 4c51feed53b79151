# The parts that examples share. Every example starts from `base`, and adds the setups that it lists, in that order.

# 100 or 5,000 messages a second, so 400 or 20,000 in all. The first is due after one interval.
# Only the network takes time, so a confirm takes 2 ms.
base:
  duration: 4s
  network.latency: 1ms
  cluster: {cpu: 0s, disk: {append: 0s, fsync: 0s}}
  queues.q: {}
  producers.p: {queue: q, every: 10ms | 200us, retry: {backoff: 10ms..10ms}}
  consumers.c: {queue: q, service: 0s, retry: {backoff: 10ms..10ms}}

# ---- traffic ----

# 10 messages a second, and time for faults that last seconds or minutes. A stop begins up to 0.1 s after its fault.
long: {duration: 20s | 200s, producers.p.every: 100ms}
# 200 or 5,000 messages at once, which are 4 s of work.
burst: {producers.p.every: 1us, producers.p.messages: 200 | 5000, consumers.c.service: 20ms | 800us}
no-consumer: {consumers: unset, drain.for: 1s}
# The consumer can process half of the messages, which is 50 or 2,500 a second.
slow-consumer: {consumers.c.service: 20ms | 400us}
# 200 or 10,000 messages arrive without a consumer. About 15 ms of messages follow until it has subscribed again.
consumer-away: {faults: [{at: 1s, kill: consumer c, restart: 2s}]}
# The run ends with the load phase.
no-drain: {drain: {for: 1ms, heal: none}}

# Each job calls db for 50 or 2 ms, which keeps 5 or 10 of the 40 workers busy.
database: {dependencies.db.service: 50ms | 2ms, consumers.c: {queue: q, service: 0s, count: 40, prefetch: 1, calls: db}}
# Every tenth message fails all its attempts, which take no time: 40 or 2,000 jobs.
poison-retried: {consumers.c.reject.poison-every: 10, consumers.c.job-retry: {attempts: 3, backoff: 100ms..100ms}}

# ---- distances and limits ----

# A round trip takes 20 or 160 ms. Connecting and the first response take up to 15 % of the load phase.
distant: {network.latency: 10ms | 80ms}
no-limit-in-flight: {producers.p.max-in-flight: unlimited}
no-prefetch-limit: {consumers.c.prefetch: unlimited}
patient-clients: {cluster.client-detector.timeout: never, producers.p.retry.timeout: never}
patient-nodes: {cluster.detector.timeout: never}

# ---- queues. The leader starts on n1. ----

passive: {cluster.nodes: 3, queues.q.replication: passive}
asynchronous: {cluster.nodes: 3, queues.q.replication: passive, queues.q.confirm-after: primary}
quorum: {cluster.nodes: 3, cluster.routing: forward, queues.q.replication: quorum}
# The clients are in zone b.
two-zones: {cluster.nodes: 2, cluster.zones: {a: [n1], b: [n2]}, producers.p.zone: b, consumers.c.zone: b, drain.heal: none}
# Zone b mirrors zone a, which dies at 2 s, and takes over at 3 s.
site-lost:
  cluster.standby.zone: b
  queues.q.replication: passive
  faults: [{at: 2s, power-off: n1}, {at: 3s, promote: zone b, force: true}]
# The queue is on n1, and the producer uses it through n2.
forwarded: {cluster.nodes: 2, cluster.routing: forward, producers.p.connect: only n2}
log: {queues.q.kind: log}
# A log whose group notices a change within 0.1 s, and a dead member after 1 s.
alert-group: {queues.q.kind: log, consumers.c.heartbeat-interval: 100ms, consumers.c.session-timeout: 1s}
# A log that nobody reads, so the messages that retention removes count as expired.
unread-log:
  queues.q.kind: log
  queues.q.retention.check: 10ms
  faults: [{at: 0s, kill: consumer c}]
  drain: {for: 1ms, heal: none}
# The producer publishes to the fanout exchange x.
exchange: {exchanges.x: {type: fanout}, producers.p.queue: unset, producers.p.exchange: x}

# ---- failures ----

# A replicated log with Kafka's controller. A session lasts 2 s or 60 s from the last heartbeat, which is up to 0.1 s or 1 s old.
fencing:
  cluster.nodes: 3
  cluster.fencing: true
  cluster.controllers: 1
  cluster.notice-kills: by-detector
  cluster.detector: {kind: freshness, window: 1, interval: 100ms | 1s, alpha: 1900ms | 59s}
  cluster.client-detector.timeout: never
  producers.p.retry.timeout: never
  queues.q: {kind: log, replication: passive}
# A follower goes silent. Confirms stop until the leader's detector gives it up.
silent-follower:
  cluster.nodes: 3
  queues.q.replication: passive
  cluster.client-detector.timeout: never
  producers.p.retry.timeout: never
  faults: [{at: 5s, power-off: n3}]
# The leader goes silent, and is replaced within 60 ms. A client stays stopped until it gives up its connection.
silent-leader:
  cluster.nodes: 3
  queues.q.replication: passive
  cluster.detector.timeout: 20ms
  producers.p.retry.timeout: never
  faults: [{at: 5s, power-off: n1}]
# A quorum queue's leader goes silent, and is suspected within 0.3 s. The producer uses a follower.
suspected-leader:
  cluster.nodes: 3
  cluster.routing: forward
  queues.q.replication: quorum
  cluster.detector: {timeout: 100ms, action: suspect}
  producers.p.connect: only n2
  producers.p.retry.timeout: never
  faults: [{at: 5s, power-off: n1}]
# About 300 cycles of a node that works for 30 s or 3 minutes, and is then down for a third of that time.
# It is up 75 % of the time, give or take 5 % (three standard deviations).
failing-node:
  duration: 200m | 20h
  producers.p.every: 100s | 10m
  producers.p.retry: {backoff: 10s..10s | 1m..1m, timeout: never}
  cluster.client-detector.timeout: never
  faults: [{failures: {mtbf: 30s | 3m, mttr: 10s | 1m}}]
# A fault lasts 1 s or 1 minute, and the next one follows after 3.1 such durations on average. The run takes 820 durations.
chaos:
  duration: 820s | 820m
  producers.p.every: 1s | 1m
  producers.p.retry: {backoff: 500ms..500ms | 30s..30s, timeout: never}
  cluster.client-detector.timeout: never
  faults: [{chaos: {rate: 10/s | 10/m, duration: 1s | 1m, quiet: 3s | 3m}}]
