name: clients of two followers
description: >
  The leader dies for good. One follower takes over, and the clients of both must go on. No producer asks for confirms, and
  one consumer alone can keep up.
duration: 20s
drain: {for: 20s, heal: none}
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum}}
producers:
  web: {queue: orders, rate: 200/s, confirms: false, connect: n2}
  app: {queue: orders, rate: 200/s, confirms: false, connect: n3}
consumers:
  left: {queue: orders, prefetch: 10, service: 1ms, connect: n2}
  right: {queue: orders, prefetch: 10, service: 1ms, connect: n3}
faults: [{name: crash, at: 2s, kill: leader of orders}]
