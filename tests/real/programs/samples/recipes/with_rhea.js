// Sends jobs over AMQP 1.0, and works on them. rhea opens its links again after a reconnect.
const fs = require("node:fs");
const rhea = require("rhea");

const note = (word, job) => fs.appendFileSync(process.env.CRASHQ_LEDGER, `${word} ${job}\n`);
const urls = process.env.AMQP_URLS.split(",").map((url) => new URL(url));
let attempts = 0;

function nextAddress() {
  const url = urls[attempts++ % urls.length];
  return { host: url.hostname, port: Number(url.port) };
}

const connection = rhea.connect({ connection_details: nextAddress, max_reconnect_delay: 1000 });
connection.on("disconnected", (context) => console.error("disconnected:", context.error?.message));

// Beside another program, the ledger would not show that this one never worked.
const idle = setTimeout(() => process.exit(1), 5000);
connection.open_receiver({ source: "orders", autoaccept: false }).on("message", (context) => {
  clearTimeout(idle);
  note("done", context.message.body);
  context.delivery.accept();
});

const sender = connection.open_sender("orders");
sender.on("accepted", (context) => note("want", context.delivery.tag));
setInterval(() => {
  const job = `order-${Date.now()}`;
  if (sender.sendable()) sender.send({ body: job, durable: true }, Buffer.from(job));
}, 1000);
