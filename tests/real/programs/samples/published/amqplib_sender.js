// Sends 200 orders, each until it is confirmed, and reconnects whenever its connection closes.
// amqplib 0.5.2 never calls the callback of a publish whose channel has closed, so the sender waits for ever.
// After https://github.com/amqp-node/amqplib/issues/191 and https://github.com/amqp-node/amqplib/issues/419
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const amqp = require("amqplib");

// RabbitMQ 4.2 refuses the default frameMax of these versions.
const ADDRESS = `${process.env.AMQP_URL}?heartbeat=5&frameMax=131072`;
const warn = (error) => console.error(error.message);
let connection = null;
let channel = null;
let finished = false;

async function stayConnected() {
  while (!finished) {
    try {
      connection = (await amqp.connect(ADDRESS, { timeout: 5000 })).on("error", warn);
      const lost = new Promise((resolve) => connection.once("close", resolve));
      const opened = (await connection.createConfirmChannel()).on("error", warn);
      const closed = new Promise((resolve) => opened.once("close", resolve));
      await opened.assertQueue("orders", { durable: true, arguments: { "x-queue-type": "quorum" } });
      channel = opened;
      await Promise.race([lost, closed]);
    } catch (error) {
      warn(error);
    }
    channel = null;
    await sleep(1000);
    connection?.close().catch(() => {});
  }
}

function send(order) {
  return new Promise((resolve, reject) => {
    if (!channel) throw new Error("not connected");
    const options = { persistent: true, messageId: order.id, contentType: "application/json" };
    channel.sendToQueue("orders", Buffer.from(JSON.stringify(order)), options, (error) => (error ? reject(error) : resolve()));
  });
}

async function main() {
  for (let number = 1; number <= 200; number++) {
    const order = { id: randomUUID(), number };
    for (;;) {
      try {
        await send(order);
        break;
      } catch (error) {
        warn(error);
        await sleep(500);
      }
    }
    await sleep(100);
  }
  finished = true;
  connection.close().catch(warn);
}

stayConnected();
main();
