name: consumers reject messages while their node loses the leader
duration: 5s
cluster: {nodes: 3, routing: forward}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 100/s}}
consumers:
  near: {queue: orders, prefetch: 10, service: 20ms, connect: n1}
  far: {queue: orders, prefetch: 10, service: 100ms, connect: n3, reject: {probability: 50%}}
faults:
  - {every: 1s, disconnect: n1}
  - {every: exponential(300ms), disconnect: consumer near}
