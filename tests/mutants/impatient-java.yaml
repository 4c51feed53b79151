name: a Java producer without idempotence times out three times while a follower is paused
profile: kafka-4
duration: 20s
cluster: {nodes: 3, controllers: 1, verify: true}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, every: 20ms, idempotent: false, retry: {timeout: 2s}}}
consumers: {worker: {queue: orders}}
faults: [{at: 3s, pause: n3, for: 7s}]
expect: {duplicated: 3}
