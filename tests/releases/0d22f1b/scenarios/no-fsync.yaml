name: power loss without fsync
description: >
  The node confirms what it never asked its disk to keep, and its one consumer cannot keep up. A power loss takes messages
  with it that their producer had been promised.
duration: 60s
queues: {orders: {fsync: never}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders, prefetch: 10, service: 6ms}}
faults:
  - {name: outage, at: 20s, crash: n1, kind: power, restart: 5s}
expect: {lost: more than 0}
