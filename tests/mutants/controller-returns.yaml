name: each controller restarts before the others have missed it
profile: kafka-4
duration: 20s
cluster: {nodes: 3, controllers: 3}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, every: 200ms}}
faults: [{at: 2s, kill: c1, restart: 500ms}, {at: 7s, kill: c2, restart: 500ms}, {at: 12s, kill: c3, restart: 500ms}]
