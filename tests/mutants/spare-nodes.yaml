name: a quorum queue on three of five nodes loses its leader
duration: 3s
cluster: {nodes: 5}
queues: {orders: {replication: quorum, replicas: 3}}
producers: {web: {queue: orders, rate: 50/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, kill: leader of orders, restart: 1s}]
