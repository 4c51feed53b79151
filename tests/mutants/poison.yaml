name: a message that no consumer can process
description: >
  Each second message fails whenever it is delivered, and is removed after its third failure. Leaders and consumers crash meanwhile.
duration: 20s
cluster: {nodes: 3, routing: forward, detector: {timeout: 200ms}}
queues: {orders: {replication: quorum, delivery-limit: 2}}
producers: {web: {queue: orders, rate: 100/s}}
consumers: {worker: {queue: orders, prefetch: 1, service: 1ms, reject: {poison-every: 2}}}
faults:
  - {every: exponential(2s), kill: leader of orders, restart: 300ms}
  - {every: exponential(2s), kill: consumer worker, restart: 100ms}
