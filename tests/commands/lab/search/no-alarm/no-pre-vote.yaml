name: a follower leaves a leader that still serves
seed: 8
duration: 2s
cluster: {nodes: 3, routing: forward}
queues: {q1: {replication: quorum, election: {on-disconnect: uniform(3ms..68ms), pre-vote: false}}}
producers: {p1: {queue: q1, rate: 1/s}}
consumers: {c2: {count: 2, queue: q1, service: 10ms}}
faults:
  - {at: 1s, overload: producer p1, factor: 18}
  - {at: 1s, kill: leader of q1, restart: 1ms}
