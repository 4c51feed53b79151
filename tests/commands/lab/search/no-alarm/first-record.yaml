name: a power loss takes the first record of one queue
seed: 22
duration: 1s
drain: {for: 60s, heal: none}
cluster: {nodes: 3, disk: {fsync: uniform(0s..2ms)}}
queues: {q1: {}, q2: {replication: passive}, q5: {replication: passive}}
producers: {p1: {queue: q1, rate: 100/s, retry: {wait: before-attempt}}}
faults:
  - {when: {event: published}, power-off: n1}
  - {when: {event: published}, power-off: n3, restart: 20ms}
