name: a consumer loses its connection after a long multiple acknowledgement
duration: 2s
cluster: {sizes: {step-work: 2, step-gap: 1ms}}
queues: {orders: {}}
producers: {web: {queue: orders, every: 1ms, messages: 50}}
consumers: {worker: {queue: orders, ack-every: 50, service: 5ms}}
faults: [{when: {event: removed}, disconnect: consumer worker}]
expect: {duplicated: 0}
