cluster: {nodes: 2, routing: redirect}
queues: {orders: {}, audit: {}, copied: {replication: active}}
exchanges:
  events: {type: topics, alternate: missing}
  one: {alternate: two}
  two: {alternate: one}
  log: {type: fanout}
  all: {type: fanout}
bindings:
  - {exchange: logs, queue: orders}
  - {exchange: log, queue: order}
  - {exchange: log, queue: orders, to-exchange: one}
  - {exchange: one, queue: orders}
  - {queue: orders}
  - {exchange: log}
  - orders
  - {exchange: log, queue: orders}
  - {exchange: log, queue: audit}
  - {exchange: all, queue: orders}
  - {exchange: all, queue: copied}
producers:
  a: {exchange: even, routing-key: k, rate: 1/s}
  b: {exchange: one, rate: 1/s}
  c: {exchange: log, queue: orders, rate: 1/s}
  d: {exchange: all, rate: 1/s}
