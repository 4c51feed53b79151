name: what an asynchronous primary takes with it
description: >
  A primary confirms before its backups have anything: each message is shipped 2 ms after it was made. Its process dies under
  1,000 messages a second, and nobody consumes until after the failover, so what it takes with it are the messages of its last
  2 ms: Poisson, with mean and variance 2. All other costs are zero. One crash a run; try it with --runs 8000.
duration: 30ms
drain: {for: 1s}
cluster: {nodes: 3, cpu: 0s, disk: {append: 0s, fsync: 0s, bandwidth: unlimited}}
network: {latency: 0s, bandwidth: unlimited}
queues: {line: {replication: passive, confirm-after: primary, ship: {delay: 2ms}}}
producers: {arrivals: {queue: line, rate: 1000/s, max-in-flight: unlimited}}
consumers: {late: {queue: line, prefetch: 1}}
faults:
  - {name: not yet, at: 0s, stall: consumer late, for: 30ms}
  - {name: kill, at: uniform(20ms..30ms), crash: primary of line}
expect:
  missing: {mean: 2 +- 3%}
  messages.unanswered: 0
variants:
  all:
    queues: {line: {confirm-after: all}}
    expect: {missing: 0, messages.unanswered: 0}
