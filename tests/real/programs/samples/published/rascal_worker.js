// A worker for the existing queue "orders", in a process that is replaced if it ends. It leaves reconnects and subscriptions to rascal.
// rascal 4.2.3 ignores basic.cancel, so the worker stays idle after the node of a classic queue has restarted.
// After https://github.com/onebeyond/rascal/issues/52
const cluster = require("node:cluster");
const { once } = require("node:events");
const { setTimeout: sleep } = require("node:timers/promises");
const { BrokerAsPromised, withDefaultConfig } = require("rascal");

const warn = (error) => console.error(error.message);
const config = {
  vhosts: {
    "/": {
      // RabbitMQ 4.2 refuses the default frameMax of old versions of amqplib.
      connection: { url: `${process.env.AMQP_URL}?heartbeat=10&frameMax=131072`, retry: { delay: 1000, strategy: "linear" } },
      queues: { orders: { assert: false } },
    },
  },
  subscriptions: { orders: { queue: "orders", prefetch: 10, retry: { delay: 1000, strategy: "linear" } } },
};

async function work(message, content, ackOrNack) {
  await sleep(20);
  console.log("processed", message.properties.messageId);
  ackOrNack();
}

// rascal does not repeat its first connection.
async function connect() {
  for (;;) {
    try {
      return (await BrokerAsPromised.create(withDefaultConfig(config))).on("error", warn);
    } catch (error) {
      warn(error);
      await sleep(1000);
    }
  }
}

// The worker ends if its first subscription fails. It also ends if it loses its connection after a basic.cancel, because rascal 21.0.1
// then can hang or throw.
async function main() {
  const broker = await connect();
  const session = (await broker.subscribe("orders")).on("error", warn).on("message", work);
  session.once("cancelled", () => broker.once("disconnect", () => process.exit(1)));
  await once(session, "subscribed");
}

if (cluster.isPrimary) cluster.on("exit", () => setTimeout(() => cluster.fork(), 3000)).fork();
else main();
