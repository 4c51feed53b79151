name: RabbitMQ 3.10, active
description: >
  Three nodes that form no cluster. Each producer publishes to all of them, and each consumer reads from all of them. The queues differ in
  the confirms that a producer waits for, and in whether the consumer removes duplicates.
profile: rabbitmq-3.10
duration: 8s
warm-up: 1s
drain: {for: 10s}
cluster: {nodes: 3}
queues:
  all: {replication: active, confirm-after: all}
  majority: {replication: active, confirm-after: majority}
  one: {replication: active, confirm-after: one}
  no-dedupe: {replication: active, confirm-after: all}
producers:
  p1: {queue: all, client: librabbitmq, every: 100ms, retry: &retry {timeout: never, backoff: 1s..1s}}
  p2: {queue: majority, client: librabbitmq, every: 100ms, retry: *retry}
  p3: {queue: one, client: librabbitmq, every: 100ms, retry: *retry}
  p4: {queue: no-dedupe, client: librabbitmq, every: 100ms, retry: *retry}
consumers:
  c1: {queue: all, client: librabbitmq, prefetch: 100, dedupe: &dedupe {window: 1000}}
  c2: {queue: majority, client: librabbitmq, prefetch: 100, dedupe: *dedupe}
  c3: {queue: one, client: librabbitmq, prefetch: 100, dedupe: *dedupe}
  c4: {queue: no-dedupe, client: librabbitmq, prefetch: 100, dedupe: false}
variants:
  kill: {faults: [{name: kill, at: uniform(2s..3s), kill: n1, restart: 1s}]}
  pause: {faults: [{name: pause, at: uniform(2s..3s), pause: [n1, n2], for: 3s}]}
  last-copy: # n1 confirms alone, and then loses its disk
    duration: 5s
    drain: {for: 1s, heal: none}
    queues: {backlog-all: {replication: active, confirm-after: all}, backlog-majority: {replication: active, confirm-after: majority}}
    producers:
      p5: {queue: backlog-all, client: librabbitmq, every: 100ms, retry: *retry}
      p6: {queue: backlog-majority, client: librabbitmq, every: 100ms, retry: *retry}
    faults: [{name: others, at: 2s, kill: [n2, n3]}, {name: wipe, at: 4s, kill: n1, disk: wipe}]
