name: the first leader pauses until its followers have connected, and drops a message meanwhile
duration: 1s
cluster: {nodes: 3, connect: 8ms, routing: forward}
network: {latency: 9ms}
queues: {q1: {replication: passive, unavailable: drop, election: {on-disconnect: 2ms}}}
producers: {p1: {queue: q1, every: 1ms, messages: 100, connect: n1, retry: {wait: before-attempt}}}
consumers: {c1: {queue: q1, retry: {wait: before-attempt}}}
