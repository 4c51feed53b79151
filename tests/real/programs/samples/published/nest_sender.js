// Emits five events per second with the ClientProxy of NestJS, each until it is confirmed.
// In @nestjs/microservices 9.2.1, one refused reconnect makes all later calls of emit() fail.
// After https://github.com/nestjs/nest/issues/10562
require("reflect-metadata");
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { ClientProxyFactory, Transport } = require("@nestjs/microservices");
const { lastValueFrom } = require("rxjs");

const warn = (error) => console.error((error.err ?? error).message);
const options = {
  urls: [process.env.AMQP_URL],
  queue: "orders",
  queueOptions: { durable: true, arguments: { "x-queue-type": "quorum" } },
  persistent: true,
  socketOptions: { timeout: 5000 },
};

// Both versions reject a promise that nobody awaits if the connection fails while they set up the channel.
process.on("unhandledRejection", warn);

// A client whose first connection has failed is of no further use.
async function connect() {
  for (;;) {
    const client = ClientProxyFactory.create({ transport: Transport.RMQ, options });
    try {
      await client.connect();
      return client;
    } catch (error) {
      warn(error);
      client.close();
      await sleep(1000);
    }
  }
}

async function main() {
  const client = await connect();
  for (let number = 1; ; number++) {
    const order = { id: randomUUID(), number };
    for (;;) {
      try {
        await lastValueFrom(client.emit("order_created", order), { defaultValue: null });
        break;
      } catch (error) {
        warn(error);
        await sleep(1000);
      }
    }
    await sleep(200);
  }
}

main();
