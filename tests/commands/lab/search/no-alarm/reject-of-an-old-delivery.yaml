name: a slow follower delivers a message of the old leader, and its reject does not count
duration: 34s
drain: {for: 1s}
cluster: {nodes: 3, disk: {fsync: 8ms}, detector: {timeout: 400ms}, routing: forward}
queues: {q1: {replication: quorum, election: {pre-vote: false}}}
producers: {p1: {queue: q1, rate: 4/s, connect: n3}, p2: {queue: q1, rate: 1/s, connect: n3}}
consumers:
  c1: {queue: q1, service: exponential(1ms), connect: n2}
  c2: {queue: q1, reject: {poison-every: 1}, retry: {backoff: 19ms..730ms}}
faults:
  - {every: exponential(180ms), for: 700ms, cut: leader of q1 <-> random}
  - {every: exponential(360ms), restart: exponential(23ms), stop: leader of q1}
  - {until: 13s, chaos: {rate: 2/s, quiet: 900ms, keep-majority: false}}
  - {at: 1ms, degrade: n3 <-> all, latency: +24ms, loss: 12%}
