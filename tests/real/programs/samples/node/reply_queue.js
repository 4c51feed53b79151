// An RPC client and its server. Replies come through a queue that the broker names, and a call is repeated after a timeout.
// Bug: after a reconnect, the calls still name the first reply queue, which is gone.
// After https://github.com/C2FO/hare/pull/29
const { randomUUID } = require("node:crypto");
const { BUG, confirmed, keepChannel, log, sleep, warn } = require("./app");

const waiting = new Map();
let client, replyTo;

async function serve(channel) {
  await channel.prefetch(5);
  await channel.consume("orders", async (request) => {
    if (!request) return channel.close().catch(warn);
    const { replyTo: queue, correlationId } = request.properties;
    const sent = await confirmed(channel, "", queue, `${request.content}: 12.50`, { correlationId });
    try {
      if (sent) channel.ack(request);
      else channel.nack(request);
    } catch (error) {
      warn(error);
    }
  });
}

async function listen(channel) {
  const { queue } = await channel.assertQueue("", { exclusive: true });
  await channel.consume(queue, (reply) => waiting.get(reply?.properties.correlationId)?.(true), { noAck: true });
  if (!(BUG && replyTo)) replyTo = queue;
  client = channel;
}

async function call(article) {
  const correlationId = randomUUID();
  const reply = new Promise((resolve) => waiting.set(correlationId, resolve));
  confirmed(client, "", "orders", `price of ${article}`, { replyTo, correlationId, persistent: true });
  const answered = await Promise.race([reply, sleep(700, false)]);
  waiting.delete(correlationId);
  return answered;
}

async function main() {
  const articles = [...Array(70).keys()];
  articles.forEach((article) => log("want", article));
  keepChannel(serve);
  keepChannel(listen);
  while (!client) await sleep(20);
  for (const article of articles) {
    while (!(await call(article)));
    log("done", article);
    await sleep(40);
  }
  process.exit(0);
}

main();
