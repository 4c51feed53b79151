name: NATS JetStream
description: >
  A stream with three replicas and a pull or push consumer, with the default settings of NATS 2.14.5 and its Go client.
  Clients use any server, so those of other servers keep their connections and wait only for the election. A NATS client
  reports an error if a publish is not confirmed within 5 s, and the application has to publish again; here the client does it
  after it has reconnected.
duration: 40s
drain: {for: 3m} # until the last fsync
measures: {deadline: 50ms, window: 100ms}
cluster:
  nodes: 3
  detector: {timeout: 2s} # a heartbeat every second. NATS 2.14.5, raft.go: hbIntervalDefault
  client-detector:
    kind: heartbeat # nats.go 1.53.1, nats.go: DefaultMaxPingOut 2, so the third ping finds that two were not answered
    timeout: 2m # nats.go 1.53.1, nats.go: DefaultPingInterval
queues:
  orders:
    replication: quorum
    fsync: {background: 2m} # NATS 2.14.5, filestore.go: defaultSyncInterval
    # NATS 2.14.5, raft.go: minElectionTimeoutDefault, maxElectionTimeoutDefault. A closed connection does not matter, and
    # voters do not ask whether there is a leader (processVoteRequest)
    election: {timeout: uniform(4s..9s), on-disconnect: uniform(4s..9s), pre-vote: false}
producers:
  web:
    queue: orders
    connect: n1 # the leader
    rate: 200/s
    retry:
      timeout: never # nats.go 1.53.1: a publish without an answer does not close the connection
      backoff: 250ms..250ms # nats.go 1.53.1, js.go: DefaultPubRetryWait, while the stream has no leader
consumers: {worker: {queue: orders, prefetch: 1000}} # NATS 2.14.5, consumer.go: JsDefaultMaxAckPending
faults:
  - {name: death, at: uniform(10s..20s), kill: leader of orders, restart: 10s}
expect: {lost: 0, max-outage: 4s..9500ms}
variants:
  process-dies: {}
  process-dies-elsewhere: # the client is connected to another node
    producers.web.connect: n2
    expect: {lost: 0, max-outage: 4s..9500ms}
  machine-dies:
    duration: 7m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    expect: {lost: 0, max-outage: 4m..370s}
  machine-dies-elsewhere:
    duration: 7m
    faults: [{name: death, at: uniform(10s..20s), power-off: leader of orders}]
    producers.web.connect: n2
    expect: {lost: 0, max-outage: 4s..9500ms}
