queues: {orders: {}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders}}
expect: {messages.shovelled_out: 1, availability.service.no: 1, lost: {share: at least 99%, holds: 0}, messages.unknown: 0}
