name: a member returns two terms after an unclean election has taken back records that it has read
duration: 12s
cluster: {nodes: 3, verify: true}
queues: {orders: {kind: log, replication: passive, replicas: 2, election: {kind: unclean}}}
producers: {web: {queue: orders, every: 20ms, retry: {backoff: 10ms..10ms}}}
consumers: {worker: {queue: orders, commit: manual}}
faults:
  - {at: 1010ms, kill: n2, restart: 2010ms}
  - {at: 3005ms, pause: consumer worker, for: 6s}
  - {at: 3015ms, kill: n1, restart: 20s}
  - {at: 6s, kill: n2, restart: 10ms}
