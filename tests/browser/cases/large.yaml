name: 64 nodes, a fanout and a shared dependency
duration: 3s
cluster: {nodes: 64}
dependencies: {db: {service: 5ms}}
exchanges: {events: {type: fanout}}
bindings: [{exchange: events, queue: audit}, {exchange: events, queue: search}]
queues: {audit: {replication: quorum, replicas: 3}, search: {}}
producers: {shop-frontend: {exchange: events, count: 6, rate: 2/s}}
consumers:
  auditor: {queue: audit, count: 5, calls: db}
  indexer: {queue: search, calls: db}
faults: [{at: 1s, kill: n1, restart: 1s}]
