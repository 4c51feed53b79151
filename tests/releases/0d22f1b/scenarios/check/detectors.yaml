name: two failure detectors
description: >
  Two nodes and nothing to do. The failure detector at each end of their connection may beat and look at any moment,
  heartbeats and frames take as long as they like, and a connection may break: whoever is silent for long enough is given
  up, at the third look after its last byte, and nobody earlier.
cluster: {nodes: 2}
queues: {orders: {replication: passive, confirm-after: all}}
producers: {p: {queue: orders, every: 1ms, messages: 1}}
check: {messages: 0, crashes: 0, disconnects: 1, reconnects: 1, ticks: 6}
