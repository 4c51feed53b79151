// As settings.py, with amqplib. Usage: settings.js off|on
const amqp = require('amqplib');
const on = process.argv[2] === 'on';

async function main() {
  const connection = await amqp.connect(process.env.AMQP_URL);
  for (const body of 'ab') {
    const output = await (on || body === 'b' ? connection.createConfirmChannel() : connection.createChannel());
    output.sendToQueue('kept', Buffer.from(body), on ? {persistent: true} : {});
  }
  const input = await connection.createChannel();
  await input.consume('jobs', message => {
    if (message === null || message.content.toString() === '4') return;
    console.log(`got ${message.content}`);
    if (on) input.ack(message);
  }, on ? {noAck: false} : {noAck: true});
  setTimeout(() => connection.close(), 1000);
}
main();
