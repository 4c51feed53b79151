name: a follower is paused for 100 messages, and then elected
profile: kafka-4
duration: 30s
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, every: 20ms, acks: 1}}
faults: [{at: 3s, pause: n2, for: 3s}, {at: 5s, kill: n1}]
expect: {lost: 97..100}
