name: A short heartbeat finds a dead node sooner. Can it be too short?
description: >
  Yes. Here the leader only pauses, as it might for garbage collection. With a 100 ms timeout, the followers declare it
  dead and replace it, losing the messages that it had not yet replicated. With a 2 s timeout, the clients just wait a
  second, and nothing is lost.
duration: 10s
drain: {for: 20s}
measures: {deadline: 5s}
cluster: {nodes: 3}
network: {latency: 2ms}
queues: {orders: {replication: passive, confirm-after: primary, ship: {every: 2s}}}
producers: # a burst leaves messages waiting at 5 s
  web: {queue: orders, rate: {3900ms: 5/s, 4s: 30/s, 4900ms: 30/s, 5s: 5/s}}
consumers: {worker: {queue: orders, prefetch: 1, service: 70ms, dedupe: {window: 1000}}}
variants:
  hasty:
    cluster: {detector: {timeout: 100ms}}
    expect: {lost: more than 0}
  patient:
    cluster: {detector: {timeout: 2s}}
    expect: {messages.lost_total: 0} # in this run; the settings do not guarantee it
faults:
  - {name: pause1, at: 5s, pause: n1, for: 1s}
