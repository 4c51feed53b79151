name: a slowed task of a consumer with one thread outlasts the fault
duration: 2s
queues: {q1: {}}
producers: {p2: {queue: q1, every: lognormal(median 10550us p99 3165ms)}}
consumers: {c1: {queue: q1, service: exponential(801ms), heartbeats: shared}}
faults:
  - {when: {event: connected}, slow-cpu: consumer c1 1, factor: 10}
  - {at: 1s, power-off: n1}
