// A feed sends the current price to a fanout exchange, and two displays show it. Each has an exclusive queue. A display can miss
// prices while it is away, because the next price replaces them.
// Bug: after a reconnect, a display declares its queue and subscribes, but does not bind the queue again.
// After https://github.com/postwait/node-amqp/issues/221
const { BUG, confirmed, keepChannel, log, sleep, warn } = require("./app");

function display(name) {
  let bound = false;
  log("live", name);
  keepChannel(async (channel) => {
    await channel.assertExchange("prices", "fanout");
    const { queue } = await channel.assertQueue("", { exclusive: true });
    if (!(BUG && bound)) await channel.bindQueue(queue, "prices", "");
    bound = true;
    await channel.consume(queue, (message) => {
      if (!message) return channel.close().catch(warn);
      log("live", name);
      channel.ack(message);
    });
  });
}

async function feed() {
  let current;
  keepChannel(async (channel) => {
    await channel.assertExchange("prices", "fanout");
    current = channel;
  });
  for (let version = 1; ; version++) {
    const price = JSON.stringify({ version, cents: 1200 + (version % 50) });
    while (!(await confirmed(current, "prices", "", price, {}))) await sleep(100);
    await sleep(100);
  }
}

display("hall");
display("counter");
feed();
