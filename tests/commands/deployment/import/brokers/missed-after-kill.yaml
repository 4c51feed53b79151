name: a replica reconnects after the election that follows a kill
cluster: {nodes: 3, routing: forward}
queues: {q1: {replication: quorum, missed-deliveries: repeat}}
producers: {p1: {queue: q1, rate: 1/s}}
consumers: {c1: {queue: q1, prefetch: 1, connect: n3}}
check: {power-offs: 0, disconnects: 0, suspicions: 0, states: 50000}
