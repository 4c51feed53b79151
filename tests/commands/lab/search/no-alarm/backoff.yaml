name: a producer tries six nodes, each after a back-off
seed: 14
duration: 6s
cluster: {nodes: 6}
network: {latency: uniform(0s..58ms)}
queues: {q1: {}}
producers: {p1: {queue: q1, rate: 1/s, retry: {wait: before-attempt}}}
faults:
  - {at: 400ms, stop: n1, restart: 500ms}
