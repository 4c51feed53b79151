name: one message, one power loss, no fsync
description: Every interleaving of one message through a queue that is never fsynced, with one power loss.
queues: {orders: {fsync: never}}
producers: {p: {queue: orders, every: 1ms, messages: 1}}
consumers: {c: {queue: orders, prefetch: 1}}
check: {messages: 1, power-losses: 1, crashes: 0, disconnects: 0}
