name: a producer reconnects
description: One fsync can cover several publishes, and the connection breaks once.
queues: {orders: {}}
producers: {web: {queue: orders, every: 10ms}}
check: {messages: 4, faults: 1, kills: 0, power-offs: 0, reorderings: unlimited}
