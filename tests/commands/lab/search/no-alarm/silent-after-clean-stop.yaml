name: the first replica in turn has stopped in good order, and is silent after its restart
seed: 4
duration: 3s
cluster: {nodes: 5, detector: {kind: freshness, alpha: 1s}, fencing: true, tcp: linux, zones: 3}
queues: {q1: {replication: passive}}
producers: {p2: {queue: q1, rate: 1/s, retry: {wait: before-attempt}}}
faults:
  - {at: 1s, pause: zone c, for: 1000ms}
  - {at: 1s, stop: zone b, restart: 500ms}
  - {at: 1s, cut: n2 -> all, for: 100ms}
  - {at: 1s, stop: leader of q1}
