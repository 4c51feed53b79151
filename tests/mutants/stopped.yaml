name: the node of a stopped producer is elected
duration: 4s
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 400/s, connect: n3}}
faults: [{at: 1s, kill: leader of orders, restart: 1s}]
