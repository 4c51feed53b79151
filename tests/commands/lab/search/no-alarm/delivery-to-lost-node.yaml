name: a delivery fails on its way to a node that is lost
seed: 20
duration: 1s
cluster: {nodes: 3, routing: forward}
network: {latency: uniform(0s..62ms)}
queues: {q1: {replication: quorum, counted-lost-nodes: all}}
exchanges: {e1: {type: fanout}}
bindings:
  - {exchange: e1, queue: q1}
producers: {p1: {exchange: e1, rate: 1/s}}
consumers:
  c2: {queue: q1, connect: only n3}
  c4: {queue: q1, service: exponential(110ms), job-timeout: 20ms, job-retry: {backoff: 57ms..510ms}}
faults:
  - {at: 100ms, stop: n3, restart: 30ms}
  - {at: 900ms, stop: n3}
