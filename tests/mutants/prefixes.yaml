name: a routing key matches one binding, and the beginning of another
duration: 1s
queues: {orders: {}, rest: {}}
exchanges: {events: {type: topic, alternate: unrouted}, unrouted: {type: fanout}}
bindings:
  - {exchange: events, queue: orders, routing-key: order.eu}
  - {exchange: events, queue: orders, routing-key: "order.*.urgent"}
  - {exchange: events, queue: orders, routing-key: "refund.*"}
  - {exchange: events, queue: orders, routing-key: refund.eu.urgent}
  - {exchange: unrouted, queue: rest}
producers:
  web: {exchange: events, routing-key: order.eu, rate: 50/s}
  bank: {exchange: events, routing-key: refund.eu, rate: 50/s}
