name: a step of a slow processor outlasts the fault
seed: 6
duration: 2s
cluster: {nodes: 5, routing: forward}
queues: {q1: {replication: quorum}}
producers: {p3: {queue: q1, every: lognormal(median 2900us p99 870ms), retry: {wait: before-attempt}}}
faults:
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {when: {event: published}, slow-cpu: leader of q1, factor: 20}
  - {at: 1s, disconnect: n5}
  - {at: 1s, disconnect: n3}
