name: a message and its death reach the followers after the leader has lost both
duration: 2s
drain: {for: 85s, heal: none}
cluster: {nodes: 3, disk: {fsync: exponential(10ms)}, routing: forward}
network: {latency: exponential(19ms)}
queues: {q1: {replication: quorum, ttl: 0s, dead-letter: {queue: q1, strategy: at-least-once}}}
producers: {p1: {queue: q1, closed-loop: {in-flight: 3}}}
consumers: {c1: {queue: q1, prefetch: 2, service: exponential(84ms)}}
faults:
  - {at: 1.45s, power-off: n1}
