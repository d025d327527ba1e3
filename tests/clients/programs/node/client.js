// The commands of ../go/main.go, on amqplib. The consumer also nacks the body "nack".
import tls from "node:tls";
import amqp from "amqplib";

const [command, ...bodies] = process.argv.slice(2);
const connection = await amqp.connect(process.env.MQ_URL);
const channel = await connection.createConfirmChannel();
const { queue } = await channel.assertQueue(process.env.MQ_QUEUE);

function handle(message) {
  const body = message.content.toString();
  try {
    JSON.parse(body);
    console.log("handled", body);
    channel.ack(message);
  } catch {
    console.log("failed", body);
    if (body === "nack") channel.nack(message);
    else channel.reject(message, body === "retry");
  }
}

if (command === "produce") {
  for (const body of bodies) channel.sendToQueue(queue, Buffer.from(body));
  await channel.waitForConfirms();
  await connection.close();
} else if (command === "cas") {
  console.log("trusts", tls.getCACertificates().length);
  await connection.close();
} else {
  connection.on("close", () => process.exit(1));
  await channel.prefetch(1);
  await channel.consume(queue, handle);
}
