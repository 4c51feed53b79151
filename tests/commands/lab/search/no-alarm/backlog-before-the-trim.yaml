name: a backlog leaves while the trim of the log waits for its fsync
duration: 8s
cluster: {nodes: 3, disk: {fsync: 400ms}, routing: forward}
queues: {q: {}, r: {replication: quorum}}
producers: {p: {queue: q, rate: 3000/s, confirms: false}}
consumers: {c: {queue: q, prefetch: 2000, service: 0s}}
faults: [{at: 0s, for: "uniform(7s..11s)", stall: consumer c}]
