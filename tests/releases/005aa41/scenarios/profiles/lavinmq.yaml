name: LavinMQ
description: >
  A cluster with the default settings of LavinMQ 2.9.1, and the Java client of RabbitMQ. In LavinMQ, one node leads all queues,
  followers forward connections to it, and etcd elects it. crashq has no etcd, and its new leader serves at once instead of
  loading its queues first.
duration: 40s
measures: {deadline: 50ms, window: 100ms}
cluster:
  nodes: 3
  detector: {kind: freshness} # notices silence at once, because the time until an election contains the whole wait
  client-detector:
    kind: heartbeat # Java client 5.35.0, AMQConnection.java: more than 2 * 4 quarters of the timeout without a frame
    timeout: 60s # Java client 5.35.0, ConnectionFactory.java: DEFAULT_HEARTBEAT, less than 300 s in LavinMQ's options.cr
queues:
  orders:
    replication: passive
    confirm-after: all # LavinMQ 2.9.1, persister.cr: wait_for_followers
    fsync: each # LavinMQ 2.9.1, persister.cr and clustering/client.cr: syncfs before each confirm
    # The lease of the leader ends 10 s after it was last renewed, which happens every third of this time.
    # LavinMQ 2.9.1, etcd.cr: lease_grant(ttl = 10); etcd/lease.cr: sleep (ttl / 3)
    election: {on-disconnect: uniform(6667ms..10s)}
producers:
  web:
    queue: orders
    rate: 200/s
    retry:
      timeout: never # Java client 5.35.0, Channel.java: waitForConfirms() has no timeout
      backoff: 5s..5s # Java client 5.35.0, ConnectionFactory.java: DEFAULT_NETWORK_RECOVERY_INTERVAL
consumers: {worker: {queue: orders}}
faults:
  - {name: death, at: uniform(10s..20s), kill: leader of orders, restart: 15s}
expect: {lost: 0, max-outage: 9s..16s}
variants:
  process-dies: {}
  machine-dies:
    duration: 4m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    expect: {lost: 0, max-outage: 2m..190s}
