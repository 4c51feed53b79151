name: a detector watches a new connection after both of its nodes lost power
seed: 4
duration: 3s
drain: {for: 67s, heal: none}
cluster: {nodes: 5, detector: {kind: monitor}}
queues: {q2: {replication: passive}}
producers: {p1: {routing-key: a, every: lognormal(median 350us p99 105ms)}}
faults:
  - {at: 1s, power-off: n4}
  - {at: 1s, power-off: n1, restart: 2ms}
  - {at: 1s, power-off: n5, restart: 2ms}
  - {at: 2s, power-off: n5}
