name: the replica that was fenced last has discarded its log, so another member leads with all messages
seed: 9
duration: 32s
drain: {for: 65s}
cluster: {nodes: 3, detector: {kind: freshness}, fencing: true, elect-last-fenced: true}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, every: 200ms, retry: {timeout: never}}}
faults:
  - {at: 1s, power-off: n1, restart: 25ms}
  - {at: 1.001s, corrupt: n1, damage: block}
  - {at: 1.029s, power-off: [n1, n3], restart: 13ms}
  - {at: 1.262s, kill: all, restart: 9ms}
expect: {messages.lost_total: 0}
