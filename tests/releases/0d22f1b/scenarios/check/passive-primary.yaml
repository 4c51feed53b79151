name: confirmed by the primary alone, one crash
description: >
  A message that is confirmed as soon as the primary has it, two replicas, and a third node that only votes.
  The primary may crash at any moment. The check finds by itself that a confirmed message can be lost.
cluster: {nodes: 3}
queues: {orders: {replication: passive, replicas: 2, confirm-after: primary}}
producers: {p: {queue: orders, every: 1ms, messages: 1}}
check: {messages: 1, crashes: 1, restarts: 0, disconnects: 0, from: settled}
