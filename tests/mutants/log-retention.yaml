name: retention overtakes slow groups
duration: 40s
queues:
  by-time: {kind: log, retention: {time: 2s, check: 100ms}}
  by-size: {kind: log, retention: {size: 100KiB, check: 100ms}}
producers:
  timed: {queue: by-time, every: 20ms, size: 1KiB}
  sized: {queue: by-size, every: 20ms, size: 1KiB}
consumers:
  first: {queue: by-time, session-timeout: 1s, heartbeat-interval: 300ms}
  second: {queue: by-size, session-timeout: 1s, heartbeat-interval: 300ms}
faults:
  - {at: 5s, kill: consumer first, restart: 6s}
  - {at: 5s, kill: consumer second, restart: 6s}
