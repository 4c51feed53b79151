name: a coordinator restarts before it has stored the removal of a member
seed: 17
duration: 4s
queues: {q1: {kind: log}}
producers: {p2: {queue: q1, every: lognormal(median 13850us p99 4155ms)}}
consumers: {w2: {count: 3, queue: q1, group: a, session-timeout: 600ms, heartbeat-interval: 300ms}}
faults:
  - {at: 1s, pause: consumer w2 3, for: 1s}
  - {at: 1.6s, stop: leader of q1/a, restart: 1ms}
  - {at: 3s, pause: consumer w2 3}
