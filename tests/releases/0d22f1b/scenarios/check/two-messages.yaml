name: two messages, one crash, one disconnect
description: Every interleaving of two messages through a durable queue with one crash and one broken connection.
queues: {orders: {}}
producers: {p: {queue: orders, every: 1ms, messages: 2}}
consumers: {c: {queue: orders, prefetch: 1}}
check: {messages: 2, crashes: 1, disconnects: 1}
