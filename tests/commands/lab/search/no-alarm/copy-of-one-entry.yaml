name: a copy replaces a single entry
seed: 3
duration: 10s
cluster: {nodes: 3, sizes: {log-slack: 120B, step-work: 2, step-gap: 2ms}, routing: forward}
network: {latency: uniform(0s..23ms)}
queues: {q1: {replication: quorum}}
producers: {p1: {queue: q1, every: lognormal(median 16400us p99 4920ms), messages: 5, connect: n2}}
consumers: {c1: {queue: q1}}
faults:
  - {when: {event: fsync-started, nth: 3}, kill: n2, restart: 7ms}
  - {when: {event: fsync-started}, kill: n3, restart: 7ms}
  - {at: 1s, stop: n3, restart: 20ms}
  - {at: 2s, stop: n1, restart: 50ms}
  - {at: 5s, cut: n3 <-> n1, for: 1000ms}
  - {at: 6s, cut: n3 <-> n1, for: 1000ms}
  - {at: 8s, cut: n3 <-> n2}
  - {at: 8s, stop: n3, restart: 100ms}
