name: RabbitMQ 3, classic queue
description: >
  A durable classic queue without mirrors, with the default settings of RabbitMQ 3.13.7 and its Java client. While its node is
  down, the other nodes confirm messages that they cannot route, and these are lost. In RabbitMQ, clients use any node; here
  they connect to the node of the queue while it is up. RabbitMQ calls fsync when the queue is idle, and every 200 ms under
  load; here each message has its own.
duration: 40s
measures: {deadline: 50ms, window: 100ms}
cluster:
  nodes: 3
  boot-time: uniform(4s..11s) # measured with RabbitMQ 3.10.8, see ../fidelity/classic-node-killed.yaml
  client-detector:
    kind: heartbeat # RabbitMQ 3.13.7, rabbit_heartbeat.erl: "time out after two checks with no change"
    timeout: 60s # RabbitMQ 3.13.7, deps/rabbit/Makefile: {heartbeat, 60}
queues:
  orders:
    unavailable: drop # recorded with RabbitMQ 3.10.8, see classic-node-killed in ../data/faults.csv
    fsync: each # RabbitMQ 3.13.7, rabbit_queue_index.erl: sync() before notify_sync()
producers:
  web:
    queue: orders
    rate: 200/s
    retry:
      timeout: never # Java client 5.35.0, Channel.java: waitForConfirms() has no timeout
      backoff: 5s..5s # Java client 5.35.0, ConnectionFactory.java: DEFAULT_NETWORK_RECOVERY_INTERVAL
consumers: {worker: {queue: orders}}
faults:
  - {name: death, at: uniform(10s..20s), kill: leader of orders, restart: 10s}
expect: {lost: 2600..4400, max-outage: 4900ms..5300ms}
variants:
  process-dies: {}
  machine-dies:
    duration: 4m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    expect: {lost: more than 0, max-outage: 2m..190s}
