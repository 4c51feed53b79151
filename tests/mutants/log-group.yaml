name: members of a group die, hang and return, and its leaders move
duration: 24s
drain: {for: 10s}
cluster: {nodes: 3}
queues: {orders: {kind: log, partitions: 3, replication: passive}}
producers: {web: {queue: orders, rate: 60/s, keys: 3, idempotent: true}}
consumers:
  worker: {queue: orders, count: 2, service: 10ms, commit-interval: 700ms, session-timeout: 2s, heartbeat-interval: 300ms,
           poll-records: 20}
  sticky: {queue: orders, count: 2, service: 10ms, commit-interval: 700ms, session-timeout: 2s, heartbeat-interval: 300ms,
           poll-timeout: 3s, group: other, assignment: cooperative-sticky, commit-by: timer}
faults:
  - {at: 2s, kill: consumer worker 1, restart: 4s}
  - {at: 2s, kill: consumer sticky 1, restart: 4s}
  - {at: 8s, stall: consumer sticky 2, for: 5s}
  - {at: 15s, kill: n3, restart: 2s}
  - {at: 19s, kill: n1, restart: 2s}
  - {at: 22s, stop: consumer worker 2}
