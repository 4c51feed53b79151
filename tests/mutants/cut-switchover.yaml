# The switchover begins during a cut between the sites, and the standby lacks the only message.
duration: 1s
cluster: {nodes: 6, zones: {a: [n1, n2, n3], b: [n4, n5, n6]}, standby: {zone: b, delay: 200ms}}
queues: {orders: {replication: passive}}
producers: {api: {queue: orders, rate: 1/s, zone: a}}
faults:
  - {at: 100ms, cut: zone a <-> zone b}
  - {at: 900ms, promote: zone b}
