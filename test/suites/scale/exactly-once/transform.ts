/**
 * A program that uses transactions to copy each record from the topic "input" to the topic
 * "output". After a failure, it prints the error and starts over with a new producer and consumer.
 *
 * Its arguments are the client library (`kafkajs` or `flotilla`) and a comma-separated list of
 * brokers.
 */
import { Kafka, logLevel, Partitioners, type Batch, type Producer } from 'kafkajs';
import { setTimeout as sleep } from 'node:timers/promises';
import { deferred } from '../../../../src/client/deferred.ts';
import { Kafka as OurKafka } from '../../../../src/client/index.ts';

const GROUP = 'transform';
const PARTITIONS = 3;
/**
 * How long each transaction stays open before it commits. The delay makes it likely that a
 * transaction is open when the test kills a process.
 */
const WORK_MS = 30;

const [library, addresses = ''] = process.argv.slice(2);
const options = { brokers: addresses.split(','), logLevel: logLevel.NOTHING };
const kafka =
  library === 'kafkajs' ? new Kafka(options) : (new OurKafka(options) as unknown as Kafka);

async function copy(producer: Producer, batch: Batch): Promise<void> {
  const transaction = await producer.transaction();
  const messages = batch.messages.map(({ value, offset }) => {
    return { value: `copy of ${String(value)}`, partition: Number(offset) % PARTITIONS };
  });
  await transaction.send({ topic: 'output', messages });
  const next = { partition: batch.partition, offset: String(Number(batch.lastOffset()) + 1) };
  const topics = [{ topic: batch.topic, partitions: [next] }];
  await transaction.sendOffsets({ consumerGroupId: GROUP, topics });
  await sleep(WORK_MS);
  await transaction.commit();
}

async function workUntilFailure(): Promise<never> {
  const createPartitioner = Partitioners.DefaultPartitioner;
  const producer = kafka.producer({ transactionalId: GROUP, createPartitioner });
  const session = { sessionTimeout: 6000, heartbeatInterval: 1000, maxWaitTimeInMs: 100 };
  const consumer = kafka.consumer({ groupId: GROUP, ...session });
  const failure = deferred<unknown>();
  let hasFailed = false;
  const fail = (error: unknown): void => {
    hasFailed = true;
    failure.resolve(error);
  };
  let joins = 0;
  consumer.on(consumer.events.CRASH, ({ payload }) => fail(payload.error));
  // Treat a rejoin by kafkajs as a failure, so that the program starts over. After a rejoin,
  // kafkajs fetches the group's offsets without waiting for the last transaction to commit its
  // offsets, so it could copy records twice.
  consumer.on(consumer.events.GROUP_JOIN, () => {
    joins += 1;
    if (joins > 1 && library === 'kafkajs') fail(new Error('The consumer has joined again.'));
  });
  try {
    await producer.connect();
    // Abort any transaction that an earlier producer left open. This must happen before the
    // consumer fetches its committed offsets.
    await (await producer.transaction()).abort();
    await consumer.connect();
    await consumer.subscribe({ topics: ['input'], fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      eachBatch: async ({ batch }) => {
        if (!hasFailed) await copy(producer, batch).catch(fail);
      },
    });
    throw await failure.promise;
  } finally {
    await Promise.allSettled([consumer.disconnect(), producer.disconnect()]);
  }
}

for (;;) await workUntilFailure().catch((error: unknown) => console.log(String(error)));
