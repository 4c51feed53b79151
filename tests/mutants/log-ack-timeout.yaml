name: a publish times out at its leader, which then dies
duration: 4s
cluster: {nodes: 2, controllers: 1, placement: n1, fencing: true, detector: {timeout: 2s}}
queues: {orders: {kind: log, replication: passive, deliver-after: all}}
producers: {web: {queue: orders, rate: 20/s, acks: all, retry: {errors: retriable, ack-timeout: 200ms}}}
faults: [{at: 1s, cut: n1 <-> n2, for: 2s}, {at: 1500ms, kill: n1}]
check: {messages: 1, kills: 0, power-offs: 0, disconnects: 0, suspicions: 0, timeouts: 1}
