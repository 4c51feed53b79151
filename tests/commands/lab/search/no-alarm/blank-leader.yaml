name: a node that has lost its log leads
model: journal
seed: 6
duration: 1s
drain: {for: 82s, heal: none}
cluster: {nodes: 5}
queues: {q1: {}}
producers: {p1: {queue: q1, rate: 1/s, retry: {wait: before-attempt}}}
faults:
  - {at: 0s, power-off: all, restart: 500ms}
  - {at: 600ms, kill: n3}
