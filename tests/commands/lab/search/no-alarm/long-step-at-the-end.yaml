name: a step of a slow processor ends just after the run
seed: 1098
duration: 2s
cluster: {nodes: 5, routing: forward}
queues: {q1: {replication: quorum}}
producers: {p3: {queue: q1, every: lognormal(median 2900us p99 870ms)}}
faults:
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {at: 1s, disconnect: n5}
  - {at: 1s, disconnect: n1}
  - {when: {event: published}, pause: n5, for: exponential(30ms)}
  - {at: 1s, power-off: n2, restart: exponential(30ms)}
