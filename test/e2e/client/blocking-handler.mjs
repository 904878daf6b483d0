// Sends records, blocks the event loop for 12 s on each, and prints the client's warnings.
import { pathToFileURL } from 'node:url';

const [client, url, kind, options] = process.argv.slice(2);
const { Kafka } = await import(pathToFileURL(client).href);
const logCreator =
  () =>
  ({ log }) =>
    console.log(log.message);
const topic = new Kafka({ brokers: [url], logCreator }).topic('jobs');
await topic.send(Array.from({ length: 12 }, (_, value) => ({ value })));
await topic[kind]({ groupId: 'blocks', fromBeginning: true, ...JSON.parse(options) }).run(() => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 12_000);
});
