name: a producer loses its connection while it waits after a retriable error
duration: 5s
cluster: {nodes: 2, controllers: 1, placement: n1, fencing: true, verify: true, detector: {timeout: 200ms}}
queues: {orders: {replication: passive, min-in-sync: 2}}
producers: {web: {queue: orders, rate: 20/s, retry: {errors: retriable, backoff: 1s..1s}}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, kill: n2, restart: 500ms}, {at: 1800ms, disconnect: producer web}]
