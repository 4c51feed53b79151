name: two replicas are cut off in turn, and each is elected without the messages of the other
duration: 10s
cluster: {nodes: 3, detector: {timeout: 200ms}}
queues: {orders: {replication: passive, replicas: 2, confirm-after: primary, election: {kind: unclean}}}
producers:
  burst: {queue: orders, rate: 200/s, messages: 300, connect: only n1, retry: {attempts: 1}}
  web: {queue: orders, rate: 2/s, connect: n2}
faults:
  - {at: 1s, partition: [[n1], [n2, n3]], for: 2500ms}
  - {at: 3400ms, partition: [[n2], [n1, n3]], for: 3s}
