# A consumer gets one message per second. Its node loses power 10 s after its first message, between two heartbeats.
duration: 220s
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers: {shop: {queue: orders, every: 1s}}
faults: [{when: {event: delivered, of: program}, after: 10500ms, power-off: node of program}]
