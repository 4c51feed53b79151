name: relayed deliveries wait for a small send window
duration: 2s
cluster: {nodes: 3, sizes: {window: 8, step-work: 2, step-gap: 1ms}}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders, connect: n3}}
faults: [{at: 500ms, cut: n3 <-> consumer worker, for: 300ms}]
expect: {reordered: 0}
