// A worker with amqplib's own recovery charges each order, and then mails a receipt. Writes the ledger.
// Bug: it does not remember its charges, so it charges a redelivered order again.
// After https://github.com/elixir-broadway/broadway_rabbitmq/issues/6
const amqp = require("amqplib");
const { BUG, URLS, ledger, sleep, warn } = require("./app");

const charged = new Set();

async function pay(channel, message) {
  const order = message.properties.messageId;
  if (BUG || !charged.has(order)) ledger("once", order);
  charged.add(order);
  await sleep(200);
  channel.ack(message);
}

async function setup(connection) {
  const channel = (await connection.createChannel()).on("error", warn);
  await channel.prefetch(10);
  await channel.consume("orders", (message) => (message ? pay(channel, message) : setup(connection)).catch(warn));
}

amqp
  .connect(URLS[0], { timeout: 1000, noDelay: true, recovery: { maxDelay: 500, setup } })
  .then((connection) => connection.on("error", warn));
