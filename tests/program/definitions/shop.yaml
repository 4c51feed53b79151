# The producers and consumers are examples: set their numbers, rates and service times.
# Not imported, or changed:
#   'users' has no equivalent: shop
#   'permissions' has no equivalent: shop
#   'parameters' has no equivalent: backup
#   policy 'limits': 'max-length: 100000' has no equivalent
#   policy 'limits': 'overflow: reject-publish' has no equivalent
#   queue 'orders': 'x-dead-letter-exchange: failed' has no equivalent
#   queue 'orders': 'x-message-ttl: 60000' has no equivalent
#   queue 'mail': 'auto_delete: true' has no equivalent
#   exchange 'by-header' and its bindings are left out: its type 'headers' has no equivalent
#   the binding from 'by-header' to 'mail' is left out: the type of exchange 'by-header' has no equivalent
name: imported from shop.json
queues: {orders: {}, invoices.eu: {}, audit: {durable: false}, failed: {}, mail: {}, unrouted: {}}
exchanges:
  events: {type: topic, alternate: unrouted}
  unrouted: {type: fanout}
  failed: {type: fanout}
  amq.fanout: {type: fanout}
bindings:
  - {exchange: events, queue: orders, routing-key: "order.*"}
  - {exchange: events, queue: invoices.eu, routing-key: "invoice.eu.#"}
  - {exchange: events, to-exchange: amq.fanout, routing-key: "#"}
  - {exchange: amq.fanout, queue: audit}
  - {exchange: unrouted, queue: unrouted}
  - {exchange: failed, queue: failed}
producers:
  producer1: {exchange: events, routing-key: order.any, rate: 10/s}
  producer2: {exchange: events, routing-key: invoice.eu.any, rate: 10/s}
  producer3: {exchange: events, routing-key: any, rate: 10/s}
  producer4: {exchange: failed, rate: 10/s}
  producer5: {queue: mail, rate: 10/s}
  producer6: {queue: unrouted, rate: 10/s}
consumers:
  consumer1: {queue: orders}
  consumer2: {queue: invoices.eu}
  consumer3: {queue: audit}
  consumer4: {queue: failed}
  consumer5: {queue: mail}
  consumer6: {queue: unrouted}
