name: videos
description: A pipeline with jobs of two minutes, for four hours. Workers are killed now and then, and the expectations hold.
duration: 4h
measures: {deadline: 30m}
cluster: {nodes: 3}
queues: {uploads: {replication: quorum}, mails: {replication: quorum}}
producers: {api: {queue: uploads, rate: 4/m}}
consumers:
  encoder: {queue: uploads, count: 12, prefetch: 1, service: exponential(2m), publish-to: mails}
  mailer: {queue: mails, count: 2, service: 2s}
faults:
  - {name: crash, every: exponential(10m), kill: consumer encoder 1, restart: 30s}
  - {name: outage, at: uniform(1h..2h), power-off: leader of uploads, restart: 10m}
expect: {lost: 0, on-time: 95% within 30m}
