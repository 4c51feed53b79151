name: a crash loses an automatically acknowledged delivery, and its message is sent again
seed: 15
duration: 2s
cluster: {disk: {fsync: 40ms}, sizes: {window: 2}}
network: {latency: exponential(1ms)}
queues: {q1: {}}
producers: {p1: {queue: q1, every: 10ms}}
consumers: {c1: {queue: q1, ack: auto}}
faults:
  - {at: 1s, kill: all, restart: 10ms}
  - {at: 1.11s, kill: all, restart: 10ms, in-flight: lost}
