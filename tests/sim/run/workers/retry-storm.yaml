name: a retry storm outlives its trigger
description: >
  The database is slow for 30 s. Jobs time out and are tried again, while the database still works on the
  abandoned calls.
duration: 6m
drain: {for: 0s}
dependencies: {db: {concurrency: 5, service: 100ms}} # 50 calls/s
queues: {jobs: {}}
producers: {web: {queue: jobs, rate: 30/s}}
consumers:
  worker: {queue: jobs, count: 200, prefetch: 1, service: 0s, calls: db, job-timeout: 2s, job-retry: {attempts: 5, backoff: 1s..1s}}
faults: [{at: 1m, slow-cpu: dependency db, factor: 5, for: 30s}]
expect: {messages.dropped: 0} # holds only for no-trigger and fewer-workers
variants:
  no-trigger: {faults: []}
  storm: {}
  longer-backoff: {consumers.worker.job-retry.backoff: 2s..16s}
  restart-database:
    faults: [{at: 1m, slow-cpu: dependency db, factor: 5, for: 30s}, {at: 200s, kill: dependency db, restart: 1s}]
  fewer-workers: {consumers.worker.count: 40}
  shed-load: {dependencies.db.max-length: 50, consumers.worker.job-retry.backoff: 2s..16s}
