name: table
description: A small table of failures whose runs end their load after the recovery.
cluster: {nodes: 3, detector: {timeout: 1s}, client-detector: {timeout: 1s}}
queues: {jobs: {replication: quorum}}
producers: {web: {queue: jobs, rate: 100/s}}
consumers: {worker: {queue: jobs, count: 2, prefetch: 10, service: 5ms}}
