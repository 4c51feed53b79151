name: a replica has a millisecond to catch up before the run ends
duration: 2s
drain: {for: 30s, heal: none}
cluster: {nodes: 3, routing: forward}
queues: {q1: {replication: quorum}}
producers: {p: {queue: q1, every: 100ms}}
faults: [{at: 1s, cut: n3 <-> all, for: 30999ms}]
