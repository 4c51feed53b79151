name: a detector watches a connection that was being opened while its peer booted
duration: 30s
cluster: {nodes: 3, detector: {kind: phi}}
queues: {q1: {replication: passive}}
producers: {p1: {queue: q1, every: lognormal(median 16450us p99 4935ms)}}
faults:
  - {at: 1s, power-off: leader of q1, restart: 400ms}
  - {at: 2s, power-off: leader of q1, restart: 1s}
  - {at: 3s, cut: n1 <-> all}
