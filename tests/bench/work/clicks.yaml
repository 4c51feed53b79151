name: clicks
description: Kafka with 12 partitions, 2,000 messages a second and acks=1. A broker is cut off, and every seed loses messages.
profile: kafka-4
duration: 30s
measures: {deadline: 2s}
cluster: {nodes: 3, controllers: 3}
queues: {clicks: {replication: passive, partitions: 12, min-in-sync: 2}}
producers: {site: {queue: clicks, count: 2, rate: 1000/s, acks: 1, batch: {linger: 10ms}}}
consumers: {indexer: {queue: clicks, count: 6, service: 1ms}}
faults: [{name: outage, at: uniform(2s..4s), partition: [[n1], [n2, n3, c1, c2, c3]], for: 15s}]
expect: {lost: 0}
