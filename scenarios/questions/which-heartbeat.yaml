name: Which heartbeat timeout should I set?
description: >
  More than half of the longest pause that your nodes make. A dead machine interrupts publishing for two to three times the
  timeout of the clients: 2.7 s with 1s, 10 s with 4s, 24 s with 10s. But nodes with a timeout of 500ms also replace a leader
  that only pauses for 2 s, and 6 messages are processed twice.
profile: none
duration: 60s
measures: {deadline: 50ms, window: 100ms}
cluster: {nodes: 3, detector: {timeout: 2s}, client-detector: {timeout: 4s}}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 200/s, retry: {timeout: never}}}
consumers: {worker: {queue: orders}}
faults:
  - {name: death, at: uniform(2s..5s), power-off: leader of orders, restart: 40s}
  - {name: pause, at: uniform(50s..55s), pause: leader of orders, for: 2s}
expect: {lost: 0, max-outage: 8s..12500ms, queues.orders.leader_changes: 1}
variants:
  short:
    cluster: {detector: {timeout: 500ms}, client-detector: {timeout: 1s}}
    expect: {lost: 0, max-outage: 2s..3500ms, queues.orders.leader_changes: 2}
  medium: {}
  long:
    cluster: {detector: {timeout: 5s}, client-detector: {timeout: 10s}}
    expect: {lost: 0, max-outage: 20s..31s, queues.orders.leader_changes: 1}
