# The producers and consumers are examples: set their numbers, rates and service times.
# Not imported, or changed:
#   the nearest profile for version 3.12.14 is rabbitmq-3.13
#   definitions name no nodes, so the scenario has 1: change it with --set cluster.nodes=N
#   not imported: sections 'users', 'permissions'
#   not simulated: parameter 'backup' (shovel)
#   'max-length' is not simulated: queue 'audit' (100000)
#   'overflow' is not simulated: queue 'audit' (reject-publish)
#   'dead-letter-exchange' is not simulated: queue 'orders' (failed)
#   'message-ttl' is not simulated: queue 'orders' (60000)
#   'auto_delete' is not simulated: queue 'mail'
#   this type of exchange is not simulated, so it is left out with its bindings: exchange 'by-header' (headers)
name: imported from shop.json
profile: rabbitmq-3.13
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
