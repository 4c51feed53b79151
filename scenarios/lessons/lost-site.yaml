name: A whole site is destroyed. What does a standby save?
description: >
  West mirrors east with a lag of one second, and takes over when it has not reached east for two seconds. The service
  returns, but the messages of the last second are not in west, and those that the worker had not reached are lost.
  Writing each message to both sites loses nothing, but doubles the traffic, and the worker must recognise second copies.
duration: 12s
drain: {for: 20s, heal: none}
measures: {deadline: 10s}
cluster:
  nodes: 2
  zones: {east: [n1], west: [n2]}
  detector: {timeout: 300ms}
  client-detector: {timeout: 300ms}
network: {latency: 1ms, between-zones: 30ms}
queues: {orders: {}}
producers: {web: {queue: orders, every: 100ms, messages: 60, zone: west}}
consumers: {worker: {queue: orders, zone: west, prefetch: 1, service: 150ms, dedupe: {}}}
variants:
  standby:
    cluster: {standby: {zone: west, delay: 1s, promote-after: 2s}}
    queues: {orders: {replication: passive}}
    expect: {lost: more than 0}
  both-sites:
    queues: {orders: {replication: active}}
    expect: {messages.lost_total: 0}
faults:
  - {name: disaster, at: 4s, power-off: zone east, disk: wipe}
