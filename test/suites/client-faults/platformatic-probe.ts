/**
 * The probe (see probe.ts) for @platformatic/kafka.
 * With `--tuned`, it has the settings that the manual recommends against the limits of the defaults.
 */
import { Consumer, Producer } from '@platformatic/kafka';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  PARTITIONS,
  PAUSE_MS,
  repeat,
  serve,
  untilDone,
  type Command,
  type Run,
} from './commands.ts';

const IS_TUNED = process.argv.includes('--tuned');

function optionsOf({ clientId, brokers, username, password }: Command) {
  const sasl = { mechanism: 'SCRAM-SHA-256', username, password } as const;
  return { clientId, bootstrapBrokers: brokers, sasl };
}

const produce: Run = async (command, report) => {
  const { clientId, topic } = command;
  const producer = new Producer(optionsOf(command));
  // With the default of acks=1, a change of leader may lose an acknowledged record.
  const options = IS_TUNED ? { acks: -1 } : {};
  const send = (partition: number, value: string): Promise<void> =>
    producer.send({ ...options, messages: [{ topic, partition, value: Buffer.from(value) }] }).then(
      () => report('acked', partition, value),
      (error: unknown) => report(/failed \d+ times/.test(String(error)) ? 'log' : 'failed', error),
    );
  await Promise.all(PARTITIONS.map((one) => repeat((count) => send(one, `${clientId}:${count}`))));
};

const consume: Run = async (command, report) => {
  const consumer = new Consumer({ ...optionsOf(command), groupId: command.clientId });
  consumer.on('error', (error: unknown) => report('stopped', error));
  // Autocommit also covers the records that a failed stream has not delivered.
  const options = IS_TUNED ? { autocommit: false } : {};
  const from = { mode: 'committed', fallbackMode: 'earliest', ...options } as const;
  const open = async () => {
    // After a failed join, `consume` takes the member id as proof of membership.
    if (consumer.memberId !== null && consumer.topics.current.length > 0)
      await consumer.joinGroup({});
    return consumer.consume({ topics: [command.topic], ...from });
  };
  // A stream ends once a request has used up its retries. The consumer stays.
  await untilDone(async () => {
    const stream = await open();
    try {
      for await (const message of stream) {
        report('read', message.partition, message.value);
        if (IS_TUNED && message.offset % 20n === 0n) await message.commit();
      }
    } catch (error) {
      report('log', 'stream failed');
      throw error;
    }
  }, report);
};

const transact: Run = async (command, report) => {
  const { clientId: transactionalId, topic } = command;
  // By default, a transaction times out after five seconds, which fences the producer for good.
  const options = { idempotent: true, transactionalId, ...(IS_TUNED && { timeout: 60_000 }) };
  const producer = new Producer({ ...optionsOf(command), ...options });
  // It does not refresh its list of brokers if that lacks its coordinator.
  if (IS_TUNED) setInterval(() => producer.clearMetadata(), 5000);
  producer.on('client:performWithRetry:retry', () =>
    report('log', `retries with ${producer.currentMetadata?.brokers.size ?? 0} listed brokers`),
  );
  await repeat(async (count) => {
    const value = Buffer.from(String(count));
    const transaction = await untilDone(() => producer.beginTransaction(), report);
    try {
      await transaction.send({
        messages: PARTITIONS.map((partition) => ({ topic, partition, value })),
      });
      // Most faults should begin inside a transaction.
      await sleep(PAUSE_MS);
      await transaction.commit();
      report('committed', count);
    } catch (error) {
      report('aborted', count, error);
      await transaction.abort();
    }
  });
};

serve({ produce, consume, transact });
