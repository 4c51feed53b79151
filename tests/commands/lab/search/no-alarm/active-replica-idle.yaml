name: the consumer has room only at a replica that lacks the waiting messages
duration: 60s
cluster: {nodes: 2}
queues: {q1: {}, q2: {replication: active}}
producers: {p2: {queue: q2, rate: 3/s}}
consumers: {c1: {queue: q2, service: exponential(1.182s), ack-every: 10}}
faults:
  - {at: 200ms, isolate: leader of q1}
