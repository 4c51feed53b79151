name: heartbeat timeouts, and heartbeats against monitoring
description: >
  The leader's machine dies, on a network that delays 1 % of frames by more than 100 ms. Heartbeats detect this after 2
  to 3 timeouts: 0.2 s with 100ms, 2.5 s with 1s, and 25 s with 10s. A 100ms timeout also causes 27 false suspicions per
  run, and 29 % of all frames are heartbeats. With 1s, there is one false suspicion in 30 runs, and 4 % of frames are
  heartbeats. For the same traffic, monitoring detects the failure sooner than heartbeats, but causes 7 times as many
  false suspicions.
duration: 60s
measures: {deadline: 500ms, window: 100ms}
cluster: {nodes: 3}
network: {latency: lognormal(median 2ms p99 100ms)}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 20/s}}
consumers: {worker: {queue: orders}}
faults:
  - {name: death, at: uniform(10s..15s), power-off: leader of orders, restart: 40s}
variants:
  heartbeat-100ms:
    cluster.detector.timeout: 100ms
    expect: {detector.detection_time.max: below 400ms, detector.mistakes: at least 10}
  heartbeat-300ms:
    cluster.detector.timeout: 300ms
    expect: {detector.detection_time.max: 500ms..1s, detector.mistakes: at most 6}
  heartbeat-1s:
    cluster.detector.timeout: 1s
    expect: {detector.detection_time.max: 2s..3500ms, detector.mistakes: at most 1}
  heartbeat-3s:
    cluster.detector.timeout: 3s
    expect: {detector.detection_time.max: 6s..9500ms, detector.mistakes: 0}
  heartbeat-10s:
    cluster.detector.timeout: 10s
    expect: {detector.detection_time.max: 20s..31s, detector.mistakes: 0}
  monitor-200ms:
    cluster.detector: {kind: monitor, interval: 200ms, poll: 200ms}
    drain.for: 2m # a false suspicion can come at the very end of a shorter one
    expect: {detector.detection_time.max: below 700ms, detector.mistakes: at least 4}
  monitor-1s:
    cluster.detector: {kind: monitor, interval: 1s, poll: 1s}
    expect: {detector.detection_time.max: 1s..3500ms, detector.mistakes: at most 3}
  monitor-5s:
    cluster.detector: {kind: monitor, interval: 1s, poll: 5s}
    expect: {detector.detection_time.max: 1500ms..6500ms, detector.mistakes: at most 3}
  idle-heartbeat-300ms: {cluster.detector.timeout: 300ms, producers.web.rate: 1/s}
  idle-monitor-200ms: {cluster.detector: {kind: monitor, interval: 200ms, poll: 200ms}, producers.web.rate: 1/s}
