name: My producers use acks=all, but only one replica was in sync. Are confirmed messages safe?
description: >
  No: `acks=all` waits only for the replicas that are in sync. When both followers are down, the leader confirms alone. Here
  600 messages wait for a restart of the worker, and a power loss of the leader costs 500 of them on average. With an fsync
  before the confirm, they survive on its disk. If two replicas must be in sync (`min-in-sync: 2`, in Kafka
  `min.insync.replicas=2`), nothing is lost, but all 5,000 messages are rejected until a follower is back, and your
  producers must send them again. The same outage occurs if a majority is required (`pause-minority`).
duration: 40s
drain: {for: 60s}
measures: {deadline: 50ms, window: 100ms}
cluster: {nodes: 3, partition-handling: ignore}
queues: {orders: {replication: passive, fsync: never}}
producers: {web: {queue: orders, rate: 200/s, retry: {backoff: 100ms..1s}}}
consumers: {worker: {queue: orders, service: 2ms}}
faults:
  - {name: followers, at: 5s, kill: followers of orders, restart: 25s}
  - {name: deployment, at: 17s, kill: consumer worker, restart: 5s}
  - {name: leader, at: 20s, power-off: leader of orders, restart: 5s}
expect: {lost: 1..800, max-outage: 5s..7s}
variants:
  one-is-enough: {}
  one-with-fsync:
    queues: {orders: {fsync: group}}
    expect: {lost: 0, max-outage: 5s..7s}
  two-in-sync:
    queues: {orders: {min-in-sync: 2}}
    expect: {lost: 0, max-outage: 25s..28s}
  majority:
    cluster: {partition-handling: pause-minority}
    expect: {lost: 0, max-outage: 25s..28s}
