# The prediction for mirrormaker.py, which sets the standby's `delay` and `offsets` and the times of the faults.
profile: kafka-4
duration: 60s
cluster:
  nodes: 2
  zones: {east: [n1], west: [n2]}
  standby: {zone: west, delay: 0s, offsets: 10s}
network: {latency: 50us, between-zones: 50us}
queues: {orders: {replication: passive, replicas: 1, partitions: 1}}
producers: {api: {queue: orders, every: 20ms, client: librdkafka, idempotent: true, zone: west}}
consumers: {worker: {queue: orders, client: librdkafka, commit-interval: 1s, session-timeout: 6s, offset-reset: earliest, zone: west}}
faults:
  - {at: 27s, power-off: zone east, disk: wipe}
  - {at: 27s, kill: consumer worker.1, restart: 2s}
  - {at: 28s, promote: zone west, force: true}
drain: {heal: none}
