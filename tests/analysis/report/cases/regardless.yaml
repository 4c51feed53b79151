# The first stage has an outage of 11 s even without faults. The kills in the next stage prolong it to 19 s.
duration: 12s
cluster: {nodes: 3}
network: {latency: 200us}
queues:
  uploads: {replication: passive, kind: log, partitions: 4, confirm-after: primary}
  thumbs: {replication: passive, kind: log, partitions: 1}
  emails: {replication: passive, kind: log, partitions: 3}
producers: {api: {queue: uploads, rate: 10/s}}
consumers:
  resize:
    queue: uploads
    service: exponential(40ms)
    session-timeout: 6s
    autoscale: {min: 0, max: 5, backlog: 10, start-up: 1s, cool-down: 3s}
    publish-to: thumbs
  index: {queue: thumbs, count: 2, service: 30ms, session-timeout: 6s, dedupe: {shared: true, claim-timeout: 2s, latency: 2ms}, publish-to: emails}
  mailer: {queue: emails, service: exponential(40ms), commit: manual, session-timeout: 6s, dedupe: {shared: true, claim-timeout: 2s, latency: 2ms}}
faults: [{every: exponential(3s), kill: consumer index, restart: 500ms}]
expect: {harm: none}
