name: confirmed by all, one crash and one suspicion
description: >
  A message that is confirmed once every replica has it, on two replicas and a third node that only votes. Any node may
  crash at any moment, and at any moment one node may take another for gone that lives. Nodes that lost one another
  do not find back: what may happen until they do.
cluster: {nodes: 3}
queues: {orders: {replication: passive, replicas: 2, confirm-after: all}}
producers: {p: {queue: orders, every: 1ms, messages: 1}}
check: {messages: 1, crashes: 1, restarts: 0, disconnects: 0, suspicions: 1, reconnects: 0, from: settled}
