# The producers and consumers are examples: set their numbers, rates and service times.
# Not imported, or changed:
#   exchange '/:all' has no producer: messages cannot enter several queues of a cluster yet
#   exchange '/:x': its alternate exchange is left out: there is no exchange 'gone' in the virtual host '/'
name: imported from cluster.json
cluster: {nodes: 5}
queues:
  "/:a": {replication: quorum, replicas: 3}
  "/:b": {replication: passive, replicas: 2}
  "shop:a": {replication: quorum, replicas: 5}
exchanges: {"/:x": {type: direct}, "/:all": {type: fanout}}
bindings:
  - {exchange: "/:all", queue: "/:a"}
  - {exchange: "/:all", queue: "/:b"}
  - {exchange: "/:x", queue: "/:b", routing-key: k}
  - {exchange: "/:x", queue: "/:a", routing-key: ""}
producers:
  producer2: {exchange: "/:x", routing-key: k, rate: 10/s}
  producer3: {exchange: "/:x", routing-key: "", rate: 10/s}
  producer4: {queue: "shop:a", rate: 10/s}
consumers: {consumer1: {queue: "/:a"}, consumer2: {queue: "/:b"}, consumer3: {queue: "shop:a"}}
