name: the holder of a discarded copy lets go, while another consumer waits with its ack of the second one
seed: 11
duration: 4s
cluster: {nodes: 3, client-detector: {timeout: 860ms}}
network: {latency: uniform(0s..39ms)}
queues: {q1: {replication: passive, dispatch: least-loaded}}
exchanges: {e1: {}}
bindings:
  - {exchange: e1, queue: q1, routing-key: a.a}
producers:
  p2: {exchange: e1, routing-key: a.a, rate: 13/s, messages: 42, retry: {backoff: 9ms..330ms, wait: before-attempt}, connect: n2}
consumers:
  c1: {count: 3, queue: q1, service: exponential(420ms), ack-every: 10, connect: n3, heartbeats: shared, retry: {wait: before-attempt}}
  c2: {queue: q1, service: exponential(52ms), ack-every: 2, retry: {wait: before-attempt}}
faults:
  - {every: exponential(410ms), power-off: all, restart: exponential(58ms), name: power-off2}
