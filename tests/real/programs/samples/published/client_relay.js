// Makes an invoice for each order, 20 at a time, and acknowledges the order when its invoice is confirmed.
// rabbitmq-client 5.0.0 lets a second send() use the channel before confirms are on. It then miscounts them, and the relay waits for ever.
// After https://github.com/cody-greene/node-rabbitmq-client/pull/67
const { setTimeout: sleep } = require("node:timers/promises");
const { Connection } = require("rabbitmq-client");

const warn = (error) => console.error(error.message);
const quorum = { durable: true, arguments: { "x-queue-type": "quorum" } };

const rabbit = new Connection({ url: process.env.AMQP_URL, heartbeat: 5, retryHigh: 5000 }).on("error", warn);
const invoices = rabbit.createPublisher({ confirm: true, maxAttempts: 2, queues: [{ queue: "invoices", ...quorum }] });

// If the handler throws, the library returns the order to its queue.
async function bill(order) {
  await sleep(1 + Math.random() * 10);
  await invoices.send({ routingKey: "invoices", durable: true, messageId: order.messageId }, { order: order.messageId });
  console.log("billed", order.messageId);
}

rabbit.createConsumer({ queue: "orders", queueOptions: quorum, qos: { prefetchCount: 20 } }, bill).on("error", warn);
