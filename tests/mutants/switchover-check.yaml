duration: 2s
cluster:
  nodes: 4
  zones: {east: [n1, n2, n3], west: [n4]}
  standby: {zone: west, delay: 100ms}
network: {latency: 500us, between-zones: 30ms}
queues: {orders: {replication: passive}}
producers: {api: {queue: orders, every: 400ms, zone: east}}
consumers: {worker: {queue: orders, zone: west}}
faults: [{at: 850ms, promote: zone west}]
check: {from: 851ms, messages: 1, faults: 2, reorderings: 2, walks: 0, kills: 0, power-offs: 0, disconnects: 0}
