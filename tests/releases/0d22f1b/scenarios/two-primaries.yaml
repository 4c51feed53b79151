name: two primaries on either side of a partition
description: >
  Nodes that ignore partitions: cut off from its primary, a backup takes over, and for ten seconds both serve, each its own
  clients. When they meet, the older primary gives way, and what it had confirmed meanwhile, to a producer that waited for all
  of its in-sync set, is gone. With pause-minority, the variant, the side without a majority waits, and nothing is lost.
duration: 30s
drain: {for: 30s}
cluster: {nodes: 3, detector: {timeout: 500ms}, partition-handling: ignore}
queues: {orders: {replication: passive, confirm-after: all}}
producers:
  here: {queue: orders, rate: 50/s, connect: n1}
  there: {queue: orders, rate: 50/s, connect: n3}
consumers: {worker: {queue: orders, connect: n3}}
faults:
  - {name: apart, at: 10s, partition: [[n1, producer here], [n2, n3, producer there, consumer worker]], for: 10s}
expect: {missing: more than 0}
variants:
  pause-minority:
    cluster: {partition-handling: pause-minority}
    expect: {missing: 0, messages.unanswered: 0}
