name: a producer without confirms writes to a machine that has died
profile: kafka-4
duration: 30s
cluster: {nodes: 3, controllers: 1}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, client: librdkafka, acks: 0, every: 50ms, retry: {timeout: 12s}}}
consumers: {worker: {queue: orders, heartbeat-timeout: 12s}}
faults: [{at: 3s, power-off: n1}]
drain: {heal: none}
expect: {outage.publish.longest: 12s..17s}
