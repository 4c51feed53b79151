duration: 20s
cluster:
  nodes: 6
  zones: {east: [n1, n2, n3], west: [n4, n5, n6]}
  standby: {zone: west, delay: 500ms}
  detector: {timeout: 1s}
  client-detector: {timeout: 1s}
  verify: true
network: {latency: 500us, between-zones: 30ms}
queues: {orders: {replication: passive}}
producers: {api: {queue: orders, rate: 20/s, connect-timeout: 500ms}}
consumers: {worker: {queue: orders, prefetch: 10, service: 30ms, connect-timeout: 500ms}}
faults:
  - {every: exponential(2s), promote: zone west}
  - {every: exponential(2s), promote: zone east}
  - {chaos: {rate: 2/s, quiet: 10ms, duration: exponential(700ms), keep-majority: false}}
