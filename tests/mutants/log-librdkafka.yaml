name: members with the rules of librdkafka lose their coordinator and their leaders
duration: 20s
drain: {for: 3m, heal: none}
cluster: {nodes: 3}
queues: {orders: {kind: log, partitions: 2, replication: passive, deliver-after: all}}
producers: {web: {queue: orders, rate: 20/s, keys: 2, idempotent: true}}
consumers:
  worker: {queue: orders, count: 2, recovery: librdkafka, session-timeout: 2s, heartbeat-interval: 300ms, commit: manual,
           assignment: cooperative-sticky}
faults: [{at: 2s, pause: consumer worker 1, for: 6s}, {at: 10s, pause: n3, for: 3s}, {at: 16s, kill: n1}]
