/** The probe (see probe.ts) for the libraries with the API of kafkajs. Its argument names one. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka, KafkaConfig, LogEntry } from 'kafkajs';
import { LOOKUP } from './client-history.ts';
import { PARTITIONS, PAUSE_MS, repeat, serve, untilDone, type Run } from './commands.ts';

/** The log is the only place where kafkajs tells who ended a connection. */
const SOCKET_CHANGES = [
  ['opened', /^Connecting/],
  ['lost', /^(Kafka server has closed connection|Connection error|Connection timeout)/],
  ['closed', /^disconnecting/],
] as const;

async function load(library?: string): Promise<(config: KafkaConfig) => Kafka> {
  if (library === 'flotilla') {
    const flotilla = await import('../../../src/client/index.ts');
    return (config) => new (flotilla.Kafka as unknown as typeof Kafka)(config);
  }
  process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
  const kafkajs = (await import('kafkajs')).default;
  if (library === 'kafkajs') return (config) => new kafkajs.Kafka(config);
  const { socketFactory } = await import('../../../src/client/kafkajs/index.ts');
  return (config) =>
    new kafkajs.Kafka({
      ...config,
      brokers: ['flotilla:9092'],
      logLevel: kafkajs.logLevel.DEBUG,
      socketFactory: socketFactory(config.brokers as string[]),
    });
}

const create = await load(process.argv[2]);

function clientOf(...[{ clientId, brokers, username, password }, report]: Parameters<Run>): Kafka {
  const log = ({ label, log: { message, error = '', broker = '' } }: LogEntry): void => {
    const change = SOCKET_CHANGES.find(([, text]) => text.test(message))?.[0];
    if (change !== undefined) report('socket', change, broker);
    if (label !== 'DEBUG') report('log', message, error, broker);
  };
  const sasl = { mechanism: 'scram-sha-256', username, password } as const;
  return create({ clientId, brokers, sasl, logCreator: () => log });
}

function eventOf(error: unknown): string {
  return (error as Error).name === 'KafkaJSNumberOfRetriesExceeded' ? 'log' : 'failed';
}

const produce: Run = async (command, report) => {
  const { clientId, topic } = command;
  const producer = clientOf(command, report).producer();
  await untilDone(() => producer.connect(), report);
  const send = (partition: number, value: string): Promise<void> =>
    producer.send({ topic, messages: [{ partition, value }] }).then(
      () => report('acked', partition, value),
      (error: unknown) => report(eventOf(error), error),
    );
  await Promise.all(PARTITIONS.map((one) => repeat((count) => send(one, `${clientId}:${count}`))));
};

const consume: Run = async (command, report) => {
  const consumer = clientOf(command, report).consumer({ groupId: command.clientId });
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    if (!payload.restart) report('stopped', payload.error);
  });
  consumer.on(consumer.events.REQUEST, ({ payload: { apiName, broker } }) => {
    if (apiName === 'GroupCoordinator') report('log', LOOKUP, broker);
  });
  await untilDone(async () => {
    await consumer.connect();
    await consumer.subscribe({ topics: [command.topic], fromBeginning: true });
  }, report);
  await consumer.run({
    eachMessage: async ({ partition, message }) => report('read', partition, message.value),
  });
};

const transact: Run = async (command, report) => {
  const { clientId, topic } = command;
  const producer = clientOf(command, report).producer({ transactionalId: clientId });
  await untilDone(() => producer.connect(), report);
  await repeat(async (count) => {
    const value = String(count);
    const transaction = await untilDone(() => producer.transaction(), report);
    const end = (call: 'commit' | 'abort'): Promise<void> =>
      transaction[call]().catch((error: unknown) => {
        throw new Error(`${call} failed: ${String(error)}`);
      });
    try {
      const messages = PARTITIONS.map((partition) => ({ partition, value }));
      await transaction.send({ topic, messages });
      const topics = [{ topic, partitions: [{ partition: 0, offset: value }] }];
      await transaction.sendOffsets({ consumerGroupId: clientId, topics });
      // Most faults should begin inside a transaction.
      await sleep(2 * PAUSE_MS);
      await end('commit');
      report('committed', count);
    } catch (error) {
      report('aborted', count, error);
      // kafkajs refuses to abort after a failed commit, whose error is then the cause of the stop.
      await end('abort').catch((next: unknown) => {
        throw String(next).includes('transaction once ended') ? error : next;
      });
    }
  });
};

serve({ produce, consume, transact });
