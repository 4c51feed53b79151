name: a slow consumer is passed over while it holds messages, and has none left just before a review
seed: 90
duration: 1s
drain: {for: 20s}
cluster: {client-detector: {timeout: 500ms}}
queues:
  q: {dispatch: least-loaded, delivery-limit: unlimited}
producers:
  p: {queue: q, every: 10ms, messages: 3, retry: {timeout: 2s, backoff: 10ms..100ms}}
consumers:
  c1: {queue: q, prefetch: 5, service: 8ms, reject: {poison-every: 3}}
  c2: {queue: q, prefetch: 3, service: uniform(12s..15s)}
