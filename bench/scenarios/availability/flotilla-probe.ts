/**
 * The probe for Flotilla (see history.ts), with the default settings of `flotilla/client`. Its
 * argument is a comma-separated list of broker URLs. peers/kafka/Probe.java does the same for Kafka.
 */
import { Kafka, logLevel } from '../../../src/client/index.ts';
import { PROBE, type EventKind } from './history.ts';

const { topic, partitions, consumers, intervalMs } = PROBE;
const brokers = process.argv[2]!.split(',');

/** Each producer and consumer has its own client, as if it were a separate application. */
function newClient(): Kafka {
  return new Kafka({ brokers, logLevel: logLevel.NOTHING });
}

function report(kind: EventKind, value: string): void {
  console.log(`${kind} ${value} ${Date.now()}`);
}

process.stdin.resume().on('end', () => process.exit());

for (let partition = 0; partition < partitions; partition += 1) {
  const producer = newClient().producer();
  await producer.connect();
  let sequence = 0;
  setInterval(() => {
    const value = `${partition} ${sequence} ${Date.now()}`;
    sequence += 1;
    producer.send({ topic, messages: [{ partition, value }] }).then(
      () => report('acknowledged', value),
      () => report('failed', value),
    );
  }, intervalMs);
}

await Promise.all(
  Array.from({ length: consumers }, async () => {
    const consumer = newClient().consumer({ groupId: topic });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message }) => Promise.resolve(report('delivered', String(message.value))),
    });
  }),
);
