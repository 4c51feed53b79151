name: a slow relayed consumer answers for a message that a fast one has received meanwhile
duration: 60s
cluster: {nodes: 3, routing: forward, detector: {timeout: 300ms}}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, rate: 10/s}}
consumers: {c: {queue: q, connect: n2, prefetch: 1, service: 3s}, d: {queue: q, connect: n1}}
faults:
  - {at: 1s, cut: n1 <-> n2, for: 600ms}
