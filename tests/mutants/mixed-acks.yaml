name: a confirm with acks 1 needs the fsync, and earlier ones need a follower
duration: 29s
cluster: {nodes: 3}
queues: {orders: {replication: passive, min-in-sync: 3}}
producers:
  web: {queue: orders, rate: 2/s}
  app: {queue: orders, rate: 2/s, acks: 1, retry: {timeout: never}}
faults: [{at: 200ms, power-off: n3}]
