name: a power loss takes the first record of the second journal
model: journal
duration: 1s
drain: {for: 55s, heal: none}
cluster: {nodes: 3, disk: {fsync: 20ms}}
queues: {q1: {}, q2: {}}
producers: {p2: {queue: q2, every: 8ms, retry: {wait: before-attempt}}}
faults:
  - {at: 1ms, slow-disk: n2, for: 1s, factor: 20}
  - {at: 200ms, power-off: n1}
  - {at: 300ms, power-off: all, restart: 2ms}
