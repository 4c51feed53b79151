name: consumers with messages when the leader dies
description: >
  Consumers of followers have all the messages that their prefetch permits when the leader of the queue dies. They keep them.
duration: 30s
cluster: {nodes: 3, routing: forward, detector: {timeout: 200ms}}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 25/s, messages: 400, connect: n2}}
consumers:
  left: {queue: orders, prefetch: 10, service: 100ms, connect: n2}
  right: {queue: orders, prefetch: 10, service: 100ms, connect: n3}
faults: [{every: 3s, kill: leader of orders, restart: 1s}]
check: {messages: 2}
