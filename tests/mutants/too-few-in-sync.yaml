name: the only follower is away, and producers with acks 1 and all go on
duration: 5s
cluster: {nodes: 2, controllers: 1, placement: n1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
queues:
  orders: &topic {replication: passive, min-in-sync: 2, deliver-after: all}
  clicks: *topic
producers:
  web: {queue: orders, rate: 20/s, acks: all, retry: {errors: retriable, timeout: 10s, backoff: 10ms..50ms}}
  app: {queue: clicks, rate: 20/s, acks: 1}
consumers: {worker: {queue: orders}, counter: {queue: clicks}}
faults: [{at: 1s, kill: n2, restart: 3s}]
expect:
  messages.rejected: 0
  queues.clicks.latency.confirm.max: below 50ms
  queues.clicks.latency.delivery.max: more than 2s
check: {messages: 1, clients: 1, kills: 1, power-offs: 0, disconnects: 0, suspicions: 0, timeouts: 0}
