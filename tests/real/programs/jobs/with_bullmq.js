// Runs BullMQ with its default settings. Usage: with_bullmq.js work|send
const { randomUUID } = require("node:crypto");
const { appendFileSync } = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const { Queue, Worker } = require("bullmq");

const WORK_MS = 200;
const SEND_PERIOD_MS = 5000;
const options = { connection: { url: process.env.REDIS_URL } };
const record = (word, name) => appendFileSync(process.env.CRASHQ_LEDGER, `${word} ${name}\n`);
const report = (error) => console.error(error.message);

async function send() {
  const queue = new Queue("images", options).on("error", report);
  for (await sleep(1000); ; await sleep(SEND_PERIOD_MS)) {
    const name = randomUUID().slice(0, 8);
    await queue.add("job", { name }).then(() => record("want", name), report);
  }
}

function work() {
  const job = ({ data }) => sleep(WORK_MS).then(() => record("done", data.name));
  const worker = new Worker("images", job, options).on("error", report);
  process.on("SIGTERM", () => worker.close().then(() => process.exit(0)));
}

if (process.argv[2] === "send") send();
else work();
