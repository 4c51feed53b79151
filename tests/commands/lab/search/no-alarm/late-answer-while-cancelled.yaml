name: an attempt that was left open ends while its consumer waits to subscribe again
cluster: {nodes: 3, routing: forward, verify: true}
queues: {q1: {replication: passive}}
producers: {p1: {queue: q1, rate: 1/s}}
consumers:
  c1: {queue: q1, connect: n1, after-cancel: reconnect}
  c2: {count: 2, queue: q1, prefetch: 1, service: 630ms, after-disconnect: continue}
faults:
  - {every: exponential(100ms), disconnect: leader of q1}
  - {name: power-off11, at: 2.067220764s, power-off: n1, restart: 1.5s}
