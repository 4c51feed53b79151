name: RabbitMQ 4, quorum queue
description: >
  A quorum queue with the default settings of RabbitMQ 4.3.5 and its Java client. Clients use any node, which forwards to the
  leader, so those of other nodes keep their connections and wait only for the election. crashq has no delivery limit, which
  is 20 in RabbitMQ 4.
duration: 40s
measures: {deadline: 50ms, window: 100ms}
cluster:
  nodes: 3
  boot-time: uniform(4s..11s) # measured with RabbitMQ 3.10.8, see ../fidelity/classic-node-killed.yaml
  detector:
    kind: monitor
    interval: 100ms # aten 0.6.0, aten_emitter.erl: INTERVAL
    poll: 5s # RabbitMQ 4.3.5, rabbit_prelaunch_conf.erl: {poll_interval, 5000}
  client-detector:
    kind: heartbeat # RabbitMQ 4.3.5, rabbit_heartbeat.erl: "time out after two checks with no change"
    timeout: 60s # RabbitMQ 4.3.5, deps/rabbit/Makefile: {heartbeat, 60}
queues:
  orders:
    replication: quorum
    fsync: each # ra 3.1.10, ra_log_wal.erl: sync_method => datasync
    election:
      on-disconnect: uniform(100ms..600ms) # ra 3.1.10, ra_server_proc.erl: election_timeout_action(short)
      on-suspect: uniform(5s..6s) # ra 3.1.10, ra_server_proc.erl: election_timeout_action(long)
producers:
  web:
    queue: orders
    connect: n1 # the leader
    rate: 200/s
    retry:
      timeout: never # Java client 5.35.0, Channel.java: waitForConfirms() has no timeout
      backoff: 5s..5s # Java client 5.35.0, ConnectionFactory.java: DEFAULT_NETWORK_RECOVERY_INTERVAL
consumers: {worker: {queue: orders}}
faults:
  - {name: death, at: uniform(10s..20s), kill: leader of orders, restart: 10s}
expect: {lost: 0, max-outage: 4900ms..5300ms}
variants:
  process-dies: {}
  process-dies-elsewhere: # the client is connected to another node
    producers.web.connect: n2
    expect: {lost: 0, max-outage: 50ms..700ms}
  machine-dies:
    duration: 4m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    expect: {lost: 0, max-outage: 2m..190s}
  machine-dies-elsewhere:
    duration: 4m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    producers.web.connect: n2
    expect: {lost: 0, max-outage: 5s..12s}
