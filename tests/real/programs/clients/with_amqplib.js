// Consumes the queue `orders` with amqplib, and tries the next node when the connection closes.
const { setTimeout: sleep } = require("node:timers/promises");
const amqp = require("amqplib");

async function consume(url) {
  const connection = await amqp.connect(`${url}?heartbeat=${process.env.HEARTBEAT}`);
  const closed = new Promise((resolve) => connection.on("error", () => {}).on("close", resolve));
  const channel = await connection.createChannel();
  const close = () => connection.close().catch(() => {});
  channel.on("error", close);
  await channel.prefetch(10);
  await channel.consume("orders", (message) => (message ? channel.ack(message) : close()));
  await closed;
}

async function main() {
  const urls = process.env.AMQP_URLS.split(",");
  for (let attempt = 0; ; attempt++) {
    await consume(urls[attempt % urls.length]).catch((error) => console.error(error.message));
    await sleep(1000);
  }
}

main();
