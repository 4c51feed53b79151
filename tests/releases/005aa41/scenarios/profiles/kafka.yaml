name: Kafka 4
description: >
  A topic with one partition and three replicas, with the default settings of Kafka 4.0 and its Java client. Kafka keeps a
  failed follower in sync for up to 9 s, and confirms nothing meanwhile; here the leader continues at once. crashq has no
  batches, no consumer groups and no offsets, and does not keep messages after their acknowledgement.
duration: 60s
measures: {deadline: 50ms, window: 100ms}
cluster:
  nodes: 3
  detector: {kind: freshness} # notices silence at once, because the time until an election contains the whole wait
  client-detector:
    kind: freshness
    interval: 500ms # ConsumerConfig.java: DEFAULT_FETCH_MAX_WAIT_MS, after which an idle consumer gets an answer
    alpha: 30s # ConsumerConfig.java and ProducerConfig.java: request.timeout.ms
queues:
  orders:
    replication: passive
    confirm-after: all # ProducerConfig.java: acks
    min-in-sync: 1 # ServerLogConfigs.java: MIN_IN_SYNC_REPLICAS_DEFAULT
    fsync: never # ServerLogConfigs.java: LOG_FLUSH_INTERVAL_MESSAGES_DEFAULT, the largest number
    # The controller replaces a leader 9 s after its last heartbeat, and there is one every 2 s. KRaftConfigs.java:
    # BROKER_SESSION_TIMEOUT_MS_DEFAULT, BROKER_HEARTBEAT_INTERVAL_MS_DEFAULT
    election: {on-disconnect: uniform(7s..9s)}
producers:
  web:
    queue: orders
    rate: 200/s
    deadline: 2m # ProducerConfig.java: delivery.timeout.ms
    retry:
      timeout: 30s # ProducerConfig.java: request.timeout.ms
      backoff: 100ms..1s # CommonClientConfigs.java: DEFAULT_RETRY_BACKOFF_MS, DEFAULT_RETRY_BACKOFF_MAX_MS
consumers: {worker: {queue: orders, prefetch: 500}} # ConsumerConfig.java: DEFAULT_MAX_POLL_RECORDS
faults:
  - {name: death, at: uniform(10s..20s), kill: leader of orders, restart: 10s}
expect: {lost: 0, max-outage: 7s..10500ms}
variants:
  process-dies: {}
  machine-dies:
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    expect: {lost: 0, max-outage: 29s..33s}
