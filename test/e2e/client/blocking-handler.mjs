// Sends records, handles them with a handler that blocks the event loop, and prints each run and each
// warning. Arguments: the path of the client, a broker's URL, and a case of blocking-handlers.test.ts.
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const [client, url, json] = process.argv.slice(2);
const { name, count, kind, options, requestTimeout, steps } = JSON.parse(json);
const { Kafka } = await import(pathToFileURL(client).href);
const logCreator =
  () =>
  ({ log }) =>
    console.log(`log ${log.message}`);
const topic = new Kafka({ brokers: [url], requestTimeout, logCreator }).topic(name);
await topic.send(Array.from({ length: count }, (_, value) => ({ value })));
await topic[kind]({ groupId: name, fromBeginning: true, ...options }).run(async (job) => {
  console.log(`run ${job.value}`);
  for (const { block, wait, extend } of steps) {
    if (extend) await job.extend(extend);
    if (wait) await sleep(wait);
    if (block) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, block);
  }
});
