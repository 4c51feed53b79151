# The node loses power while a producer publishes. The model confirms a message only after its fsync, so none is lost.
model: skeleton
duration: 5s

queues:
  orders: {}

producers:
  shop: {queue: orders, rate: 200/s}

faults:
  - {at: 2s, power-off: n1, restart: 1s}

check: {messages: 2, faults: 2}

expect:
  lost: 0
