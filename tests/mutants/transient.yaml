name: a follower with transient messages restarts and is elected
duration: 4s
cluster: {nodes: 3}
queues: {orders: {replication: passive, confirm-after: all}}
producers: {web: {queue: orders, rate: 50/s}, app: {queue: orders, rate: 50/s, persistent: false}}
consumers: {worker: {queue: orders, prefetch: 1, service: 50ms}}
faults: [{at: 1s, kill: n2, restart: 500ms}, {at: 2s, kill: n1}]
expect: {missing: 0}
