name: a detector that learns, against the best fixed settings
description: >
  The target is for each node to wrongly suspect each peer once a minute, on a fast network and on a network with ten
  times the latency. The learned detector comes close to this rate on both without tuning. It does not beat a fixed
  margin tuned for each network.
duration: 20m
drain: {for: 2m}
cluster:
  nodes: 3
  detector: [{kind: learned, mistake-rate: 1/m}, {timeout: 5s}]
network: {latency: lognormal(median 2ms p99 20ms)}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, every: 10s}}
consumers: {worker: {queue: orders}}
faults: [{name: death, at: uniform(19m..19m30s), power-off: n3}]
expect: {detector.mistake_recurrence: 40s..100s}
variants:
  near-learned: {}
  near-34ms:
    cluster.detector: &short [{kind: freshness, alpha: 34ms, action: suspect}, {timeout: 5s}]
  near-340ms:
    cluster.detector: &long [{kind: freshness, alpha: 340ms, action: suspect}, {timeout: 5s}]
    expect: {detector.mistakes: at most 2, detector.detection_time.mean: above 300ms, detector.mistake_recurrence: off}
  near-phi:
    cluster.detector: &phi [{kind: phi, threshold: 11, min-deviation: 1ms, action: suspect}, {timeout: 5s}]
    expect: {detector.mistake_recurrence: 60s..150s}
  far-learned:
    network.latency: &far lognormal(median 20ms p99 200ms)
  far-34ms:
    network.latency: *far
    cluster.detector: *short
    expect: {detector.mistake_recurrence: below 2s}
  far-340ms: {network.latency: *far, cluster.detector: *long}
  far-phi: {network.latency: *far, cluster.detector: *phi}
