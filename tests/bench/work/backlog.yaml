name: the consumers are down for six minutes, and 2 million messages pile up
profile: rabbitmq-4.3
duration: 9m
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, count: 4, rate: 1400/s}}
consumers: {worker: {queue: orders, count: 20, service: 1ms}}
faults: [{name: outage, at: 1s, stop: consumer worker, restart: 357s}]
expect: {lost: 0}
