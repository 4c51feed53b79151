# The roles of the programs on Redis. A process manager restarts the worker, and sends SIGTERM only to its main process.
broker: {name: redis}
program:
  roles:
    work: {on-exit: restart, signal: main}
    send: {}
