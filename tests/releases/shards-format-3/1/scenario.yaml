schema: 3
name: stored shards
seed: 1
duration: 1s
queues:
  q: {}
producers:
  p:
    queue: q
    rate: 20/s
consumers:
  c:
    queue: q
