name: The partition healed. Whose messages are thrown away?
description: >
  Those of the side without a majority. With `partition-handling: ignore`, its leader confirms messages during the whole
  partition, while the other side has elected a new leader. Afterwards, the old leader copies the data of the new one, and
  2,000 confirmed messages are lost: 100/s for 20 s. With `pause-minority`, nothing is lost, but producers on that side must
  wait until the partition ends.
duration: 40s
measures: {deadline: 50ms, window: 100ms}
cluster: {nodes: 3, partition-handling: ignore}
queues: {orders: {replication: passive}}
producers:
  left: {queue: orders, rate: 100/s, connect: n1}
  right: {queue: orders, rate: 100/s, connect: n3}
consumers: {worker: {queue: orders, connect: n3}}
faults:
  - {name: split, at: uniform(5s..10s), partition: [[n1, producer left], [n2, n3, producer right, consumer worker]], for: 20s}
expect: {lost: 1800..2200}
variants:
  ignore: {}
  pause-minority:
    cluster: {partition-handling: pause-minority}
    expect: {lost: 0, max-outage: 20s..24s}
