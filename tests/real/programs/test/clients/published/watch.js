// Writes two keys per second to a bucket, and watches the bucket.
const { connect } = require("nats");
const { setTimeout: sleep } = require("node:timers/promises");

async function write(bucket) {
  for (let order = 1; ; await sleep(500)) {
    try {
      await bucket.put(`${order}`, "new");
      console.log("sent", order++);
    } catch (error) {
      console.log("cannot write:", error.message);
    }
  }
}

async function main() {
  const connection = await connect({ maxReconnectAttempts: -1 });
  const bucket = await connection.jetstream().views.kv("orders");
  const changes = await bucket.watch();
  write(bucket);
  for await (const entry of changes) console.log("got", entry.key);
}

main();
