duration: 60sek
warm-up: 1 S
queues: {orders: {}}
producers: {web: {queue: orders, rate: 200/sek, size: 4k}}
