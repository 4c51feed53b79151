# As the switchover begins, the leader stays with the standby, and its followers stay with the producer.
duration: 12s
cluster: {nodes: 6, zones: {a: [n1, n2, n3], b: [n4, n5, n6]}, standby: {zone: b, delay: 200ms}, client-detector: {timeout: 1s}}
queues: {orders: {replication: passive}}
producers: {api: {queue: orders, rate: 10/s, zone: a}}
faults:
  - {at: 1s, partition: [[n1, n4, n5, n6], [n2, n3, producer api]], for: 8s}
  - {at: 1.001s, promote: zone b}
