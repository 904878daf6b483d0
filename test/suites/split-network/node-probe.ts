/** The probe (see probe.ts) for the library that its argument names. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka, LogEntry } from 'kafkajs';

const library = process.argv[2];

async function clientOf(clientId: string, brokers: string[]): Promise<Kafka> {
  const log = ({ log: { message, error = '', broker = '' } }: LogEntry): void =>
    console.error(`${clientId}: ${message} ${error} ${broker}`);
  const config = { clientId, brokers, logCreator: () => log };
  if (library === 'flotilla') {
    const flotilla = await import('../../../src/client/index.ts');
    return new flotilla.Kafka(config) as unknown as Kafka;
  }
  const kafkajs = (await import('kafkajs')).default;
  if (library === 'kafkajs') return new kafkajs.Kafka(config);
  const { socketFactory } = await import('../../../src/client/kafkajs/index.ts');
  const overWebSocket = { brokers: ['flotilla:9092'], socketFactory: socketFactory(brokers) };
  return new kafkajs.Kafka({ ...config, ...overWebSocket });
}

async function run(line: string): Promise<void> {
  const [role, clientId, topic, addresses] = line.split(' ') as [string, string, string, string];
  const kafka = await clientOf(clientId, addresses.split(','));
  const report = (partition: number): void => console.log(`${clientId} ${partition} ${Date.now()}`);
  if (role === 'consume') {
    const consumer = kafka.consumer({ groupId: clientId });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic] });
    return consumer.run({ eachBatch: async ({ batch }) => report(batch.partition) });
  }
  const producer = kafka.producer();
  await producer.connect();
  const write = async (partition: number): Promise<void> => {
    for (; ; await sleep(500)) {
      await producer.send({ topic, messages: [{ partition, value: clientId }] }).then(
        () => report(partition),
        (error: unknown) => console.error(`${clientId}: ${String(error)}`),
      );
    }
  };
  await Promise.all([0, 1, 2].map(write));
}

/** A client that fails to start is started again, as an application would be. */
function start(line: string): void {
  run(line).catch((error: unknown) => {
    console.error(`${line}: ${String(error)}`);
    setTimeout(() => start(line), 1000);
  });
}

// Load the library now, so that a new client's gap does not include that time.
await clientOf('unused', ['ws://unused']);
createInterface({ input: process.stdin })
  .on('line', start)
  .on('close', () => process.exit());
