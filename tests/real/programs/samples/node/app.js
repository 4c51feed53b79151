// The variant, the nodes and the logs of the Node programs.
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const amqp = require("amqplib");

const BUG = process.argv[2] === "bug";
const URLS = process.env.AMQP_URLS.split(",").map((url) => `${url}?heartbeat=3`);

function append(variable, line) {
  if (process.env[variable]) fs.appendFileSync(process.env[variable], `${line}\n`);
}

// Writes to the program's own log, which crashq does not read.
function log(word, name) {
  append("PROGRAM_LOG", `${Date.now() / 1000} ${word} ${name}`);
}

// Writes to that log and to crashq's ledger.
function ledger(word, name) {
  log(word, name);
  append("CRASHQ_LEDGER", `${word} ${name}`);
}

function warn(error) {
  console.error(error.message);
}

// Tries the nodes in turn until one answers.
async function connect() {
  for (let attempt = 0; ; attempt++) {
    try {
      return (await amqp.connect(URLS[attempt % URLS.length], { timeout: 1000, noDelay: true })).on("error", warn);
    } catch {
      await sleep(100);
    }
  }
}

// Calls setup(channel) with a confirm channel, and again on a new connection whenever that channel closes.
async function keepChannel(setup) {
  for (;;) {
    const connection = await connect();
    try {
      const channel = (await connection.createConfirmChannel()).on("error", warn);
      const closed = new Promise((resolve) => channel.once("close", resolve));
      await setup(channel);
      await closed;
    } catch (error) {
      warn(error);
    }
    await sleep(100);
    connection.close().catch(() => {});
  }
}

// Resolves to whether the broker has confirmed the message.
function confirmed(channel, exchange, key, text, options) {
  return new Promise((resolve, reject) => {
    channel.publish(exchange, key, Buffer.from(text), options, (error) => (error ? reject(error) : resolve(true)));
  }).catch(() => false);
}

module.exports = { BUG, URLS, confirmed, connect, keepChannel, ledger, log, sleep, warn };
