name: a copy replaces a committed message whose place a majority without fsync has given to another one
duration: 8s
cluster: {nodes: 3, routing: forward, detector: {timeout: 500ms}, sizes: {operations: 16}}
queues: {q: {replication: quorum, fsync: never}}
producers: {p: {queue: q, every: 20ms, connect: only n2, retry: {backoff: 10ms..20ms}}}
consumers: {c: {queue: q, prefetch: 1}}
faults:
  - {at: 0s, stall: consumer c}
  - {at: 2s, partition: [[n1], all], for: 4s}
  - {at: 2.001s, power-off: [n2, n3], restart: 10ms}
