name: the last replica of an active queue answers, but its producer needs a majority
duration: 30s
cluster: {nodes: 2}
queues: {q1: {replication: active, confirm-after: majority, fsync: {group: 100ms}}}
producers: {p1: {queue: q1, rate: 20/s, retry: {wait: before-attempt}}}
faults:
  - {at: 200ms, kill: n1}
