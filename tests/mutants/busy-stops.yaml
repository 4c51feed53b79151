name: the nodes of a busy queue stop, and join again
duration: 2s
drain: {for: 2s}
cluster: {nodes: 3, boot-time: 1ms, verify: true}
network: {latency: exponential(2ms)}
queues: {q: {replication: passive, min-in-sync: 1}}
producers: {p: {queue: q, rate: 1000/s}}
consumers: {c: {queue: q}}
faults: [{every: 200ms, stop: random, restart: 20ms}]
