name: the last replica in sync returns with an empty disk, and the other one discards its messages
profile: kafka-4
duration: 40s
cluster: {nodes: 2, controllers: 1}
queues: {orders: {replication: passive, min-in-sync: 2, election: {eligible: true}}}
producers: {web: {queue: orders, every: 100ms, messages: 30}}
faults: [{at: 4s, kill: n2, restart: 16s}, {at: 19s, kill: n1, disk: wipe, restart: 12s}]
expect: {lost: 30}
