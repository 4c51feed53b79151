name: a delivery times out while it waits for the window of a paused consumer
seed: 16
duration: 2s
cluster: {fencing: true, nodes: 2, sizes: {window: 16}, routing: forward}
network: {latency: exponential(8ms)}
queues: {q1: {replication: quorum, consumer-timeout: 200ms, on-timeout: redeliver}}
producers: {p1: {queue: q1, rate: 8/s}}
consumers: {c1: {queue: q1}}
faults:
  - {at: 1s, pause: consumer c1 1, for: 960ms}
