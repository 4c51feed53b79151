name: RabbitMQ 3.10, replication
description: >
  One fault, and three ways to replicate a queue: the clients use three independent nodes (active), a mirrored queue (passive), or a
  quorum queue. The first node is killed while a backlog waits. It leads the passive and the quorum queue, whose clients use the other nodes.
profile: rabbitmq-3.10
duration: 6s
warm-up: 1s
drain: {for: 10s, heal: none}
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, client: librabbitmq, every: 10ms, retry: {backoff: 100ms..100ms}}}
consumers: {worker: {queue: orders, client: librabbitmq, prefetch: 10, retry: {backoff: 100ms..100ms}}}
faults:
  - {name: backlog, at: 2900ms, stall: consumer worker, for: 120ms}
  - {name: kill, at: 3s, kill: n1}
expect: {lost: 0}
variants:
  active: {queues: {orders: {replication: active, confirm-after: all}}, consumers: {worker: {dedupe: {window: 1000}}}, drain: {for: 2s}}
  passive: {queues: {orders: {replication: passive}}, producers: {web: {connect: n2}}, consumers: {worker: {connect: n3}},
            expect: {lost: off, messages.lost_total: 0}} # no guarantee
  quorum: {producers: {web: {connect: n2}}, consumers: {worker: {connect: n3}}}
