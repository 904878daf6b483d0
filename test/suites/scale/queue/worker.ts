// A share consumer process that show.ts starts. Each record is a numbered job, and the process
// prints the number of each job that it completes. Jobs whose number is a multiple of 100 always
// fail.
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from '../../../../src/client/index.ts';

const brokers = process.argv[2]!.split(',');
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 20 } });
const worker = kafka.shareConsumer({ groupId: 'workers' });
await worker.subscribe({ topics: ['jobs'] });
await worker.run(async ({ value }) => {
  await sleep(Math.random() * 300);
  if (Number(value) % 100 === 0) throw new Error(`Job ${Number(value)} is poison.`);
  writeSync(1, `${Number(value)}\n`);
});
