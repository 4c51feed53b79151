name: a producer gives up before a confirm can arrive
seed: 6
duration: 30s
drain: {for: 65s, heal: all}
cluster: {nodes: 3}
network: {latency: exponential(50ms)}
queues: {q1: {replication: passive}}
producers: {p3: {queue: q1, rate: 7/s, retry: {timeout: 540ms, wait: before-attempt}}}
