name: active against passive replication under random faults
description: >
  In 50 runs of a minute, each with about seven faults, active replication had no outage and lost nothing if its producers waited
  for a majority. It needs 1.3 times as many bytes as passive replication. Passive replication interrupted publishing for up to
  2.1 s. It lost messages in 8 of 50 runs if the leader alone confirmed them, and in none if a follower confirmed them, too.
duration: 60s
drain: {heal: none} # the last fault ends by itself, so that its outage is measured
measures: {deadline: 500ms, window: 100ms}
cluster: {nodes: 3, detector: {timeout: 500ms}, client-detector: {timeout: 1s}}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 100/s, size: 1KB, retry: {timeout: 2s}}}
consumers: {worker: {queue: orders, prefetch: 10, dedupe: {}}}
faults:
  - {name: backlog, every: 10s, stall: consumer worker, for: 5s}
  - {chaos: {rate: 20/m, duration: 3s, quiet: 3s}}
variants:
  active-majority:
    queues.orders: {replication: active, confirm-after: majority}
    expect: {lost: 0, outage.publish.longest: 0s, queues.orders.divergent_messages: at least 500}
  active-all:
    queues.orders: {replication: active, confirm-after: all}
    expect: {lost: 0, outage.publish.longest: below 3s}
  active-catch-up:
    queues.orders: {replication: active, confirm-after: majority, catch-up: true}
    expect: {lost: 0, outage.publish.longest: 0s, queues.orders.divergent_messages: 0}
  passive-all:
    expect: {lost: 0, outage.publish.longest: below 3s}
  passive-one:
    queues.orders.confirm-after: one
    expect: {lost: 0, outage.publish.longest: below 3s}
  passive-primary:
    queues.orders.confirm-after: primary
    expect: {outage.publish.longest: below 3s}
  passive-batches:
    queues.orders: {confirm-after: primary, ship: {every: 100ms}}
    expect: {outage.publish.longest: below 3s}
