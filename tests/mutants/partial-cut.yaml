name: the leader reaches only one follower, whose vote the others need
duration: 40s
cluster: {nodes: 5, routing: forward, detector: {timeout: 300ms}, client-detector: {timeout: 1s}}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, rate: 5/s}}
faults: [{at: 1s, kill: n2}, {at: 1s, cut: n1 <-> n3}, {at: 1s, cut: n1 <-> n4}]
