// A worker that reconnects from the events of its connection.
// Bug: it listens only to "error". A graceful shutdown of the node gives only "close", and the process ends with status 0.
// After https://github.com/jwalton/node-amqp-connection-manager/issues/8
const { BUG, connect, log, warn } = require("./app");

async function start() {
  const connection = await connect();
  connection.once(BUG ? "error" : "close", () => setTimeout(start, 100));
  try {
    const channel = (await connection.createChannel()).on("error", warn);
    await channel.prefetch(10);
    await channel.consume("orders", (message) => {
      if (!message) return connection.close().catch(warn);
      log("done", message.properties.messageId);
      channel.ack(message);
    });
  } catch (error) {
    warn(error);
    connection.close().catch(warn);
  }
}

start();
