name: a queue becomes empty while a follower is away
duration: 5s
cluster: {nodes: 3, sizes: {operations: 16}}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 100/s, messages: 100}}
consumers: {worker: {queue: orders, service: 20ms}}
faults: [{at: 1s, kill: n2, restart: 2s}, {at: 4s, kill: n1}]
