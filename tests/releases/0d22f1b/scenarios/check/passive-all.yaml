name: confirmed by all, one crash
description: >
  A message that is confirmed once every replica has it, two replicas, and a third node that only votes. Any node may
  crash at any moment: nothing is lost.
cluster: {nodes: 3}
queues: {orders: {replication: passive, replicas: 2, confirm-after: all}}
producers: {p: {queue: orders, every: 1ms, messages: 1}}
check: {messages: 1, crashes: 1, restarts: 0, disconnects: 0, from: settled}
