name: the first replica in turn has restarted, and the next one cannot reach it
duration: 55s
cluster: {nodes: 5, detector: [{kind: freshness, alpha: 2s}], fencing: true}
queues: {q1: {replication: passive}}
producers: {p2: {queue: q1, every: 500ms, retry: {wait: before-attempt}}}
faults:
  - {at: 200ms, cut: n1 <-> n3}
  - {at: 1s, kill: n1, restart: 400ms}
  - {at: 30s, kill: n1, restart: 400ms}
  - {at: 30s, kill: n2, restart: 400ms}
