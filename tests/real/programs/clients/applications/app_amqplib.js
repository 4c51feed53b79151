// The application of ../libraries.py with amqplib and its recovery, which knows one address.
const { setTimeout: sleep } = require("node:timers/promises");
const amqp = require("amqplib");

const [messages, everyMs, taskMs] = process.argv.slice(2).map(Number);
const unanswered = new Set();
let publish = () => {};
let tasks = Promise.resolve();

async function produce(connection) {
  const channel = await connection.createConfirmChannel();
  channel.on("error", () => {}).on("close", () => (publish = () => {}));
  publish = (body) =>
    channel.sendToQueue("out", Buffer.from(body), { persistent: true }, (error) => {
      if (!error || error.message === "message nacked") unanswered.delete(body);
    });
  unanswered.forEach((body) => publish(body));
}

async function consume(connection) {
  const channel = await connection.createChannel();
  channel.on("error", () => {});
  await channel.prefetch(10);
  const work = async (message) => {
    await sleep(taskMs);
    console.log(`done ${message.content}`);
    channel.ack(message);
  };
  await channel.consume("in", (message) => {
    if (message) tasks = tasks.then(() => work(message)).catch(() => {});
  });
}

async function main() {
  for (const setup of [produce, consume])
    (await amqp.connect(process.env.AMQP_URL, { recovery: { setup } })).on("error", () => {});
  for (let sent = 1; sent <= messages; sent++) {
    unanswered.add(`job-${sent}`);
    publish(`job-${sent}`);
    await sleep(everyMs);
  }
}

main();
