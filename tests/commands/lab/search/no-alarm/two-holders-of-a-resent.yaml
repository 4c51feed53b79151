name: the holder of a lost message notices the crash after another consumer got its second copy
seed: 6
duration: 10s
drain: {for: 70s, heal: all}
cluster: {disk: {fsync: exponential(61ms)}}
queues: {q1: {}}
exchanges: {e1: {type: fanout}}
bindings:
  - {exchange: e1, queue: q1}
producers: {p1: {exchange: e1, rate: 3/s}}
consumers: {c1: {count: 2, queue: q1, service: exponential(1.106s)}}
faults:
  - {at: 1s, power-off: n1, restart: 2ms}
  - {at: 9s, power-off: n1, restart: 2ms}
  - {at: 9.3s, power-off: n1}
