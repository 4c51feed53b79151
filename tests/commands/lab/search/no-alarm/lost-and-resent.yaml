name: a delivered message is lost with all disks, and sent again
seed: 103248
duration: 9s
cluster: {nodes: 5, routing: forward}
queues: {q1: {replication: quorum}}
exchanges: {e1: {type: topic}, e2: {alternate: e1}}
bindings:
  - {exchange: e1, queue: q1, routing-key: "#.*"}
producers: {p1: {exchange: e2, routing-key: a, every: 5s, retry: {backoff: 59ms..370ms, wait: before-attempt}}}
consumers: {c1: {queue: q1, service: exponential(152ms), retry: {wait: before-attempt}}}
faults:
  - {every: exponential(2700ms), kill: all, disk: wipe, restart: exponential(730ms), name: kill2}
  - {at: 1ms, latency: +59ms, degrade: all -> n5}
