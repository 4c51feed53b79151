name: payments
description: RabbitMQ with its default timeouts and 200 messages a second. The machine of the leader loses power.
profile: rabbitmq-4.3
duration: 3m
measures: {deadline: 5s}
cluster: {nodes: 3}
queues: {payments: {replication: quorum}}
producers: {checkout: {queue: payments, count: 4, rate: 50/s}}
consumers: {charger: {queue: payments, count: 10, prefetch: 10, service: exponential(20ms)}}
faults: [{name: outage, at: uniform(10s..20s), power-off: leader of payments, restart: 60s}]
expect: {lost: 0, max-outage: 2m}
