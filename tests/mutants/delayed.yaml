name: followers receive each message after a delay
duration: 2s
cluster: {nodes: 3}
queues: {orders: {replication: passive, confirm-after: all, ship: {delay: 50ms}, fsync: {group: 20ms}}}
producers: {web: {queue: orders, rate: 400/s}}
faults: [{at: 1s, kill: n1, restart: 500ms}]
