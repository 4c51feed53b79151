duration: 20s
cluster: {nodes: 3, detector: {timeout: 500ms}, client-detector: {timeout: 1s}, routing: forward}
network: {latency: 1ms}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, rate: 30/s}}
consumers: {w: {queue: q, service: 1ms}}
faults: [{at: 5s, kill: n1, restart: 8s}, {at: 6s, kill: n2, restart: 8s}]
variants:
  A: {cluster.nodes: 3}
  B: {cluster.nodes: 5}
