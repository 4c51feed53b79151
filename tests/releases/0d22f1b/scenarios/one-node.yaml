name: power loss of a single node
description: One node with a durable queue loses its power under load. What it had confirmed was fsynced, so nothing is lost.
duration: 60s
queues: {orders: {fsync: group}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders, count: 2, prefetch: 10}}
faults:
  - {name: outage, at: 20s, crash: n1, kind: power, restart: 5s}
expect: {lost: 0, max-outage: < 10s}
