// A microservice of NestJS for the existing queue "orders", with manual acknowledgements.
// @nestjs/microservices 11.2.12 ignores basic.cancel, so the service stays idle after the node of a classic queue has restarted.
// After https://github.com/nestjs/nest/issues/5683
require("reflect-metadata");
const { setTimeout: sleep } = require("node:timers/promises");
const { Controller, Module } = require("@nestjs/common");
const { NestFactory } = require("@nestjs/core");
const { Ctx, EventPattern, Payload, Transport } = require("@nestjs/microservices");

class Orders {
  created(order, context) {
    const message = context.getMessage();
    console.log("processed", message.properties.messageId);
    context.getChannelRef().ack(message);
  }
}
class Application {}

// JavaScript has no syntax for these decorators.
Payload()(Orders.prototype, "created", 0);
Ctx()(Orders.prototype, "created", 1);
EventPattern("order_created")(Orders.prototype, "created", Object.getOwnPropertyDescriptor(Orders.prototype, "created"));
Controller()(Orders);
Module({ controllers: [Orders] })(Application);

const options = {
  urls: [process.env.AMQP_URL],
  queue: "orders",
  noAssert: true,
  noAck: false,
  prefetchCount: 10,
  socketOptions: { connectionOptions: { timeout: 5000 } },
  deserializer: { deserialize: (data) => ({ pattern: "order_created", data }) }, // the senders do not use NestJS
};

// NestJS does not repeat its first subscription.
async function main() {
  for (;;) {
    const service = await NestFactory.createMicroservice(Application, { transport: Transport.RMQ, options });
    try {
      return await service.listen();
    } catch (error) {
      console.error(error.message);
      await sleep(1000);
    }
  }
}

main();
