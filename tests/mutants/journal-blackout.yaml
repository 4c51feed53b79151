name: all nodes of a journal lose power, and later a follower restarts
model: journal
duration: 4s
cluster: {nodes: 3, disk: {fsync: exponential(20ms)}}
queues: {orders: {}}
producers: {web: {queue: orders, rate: 200/s}}
faults: [{every: 1s, until: 2500ms, power-off: all, restart: 100ms}, {at: 3s, kill: random followers of orders, restart: 100ms}]
