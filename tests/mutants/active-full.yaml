name: the replicas of an active queue reject messages
duration: 1s
cluster: {nodes: 2}
queues: {orders: {replication: active, confirm-after: one, max-length: 1, overflow: reject}}
producers: {web: {queue: orders, rate: 10/s}}
