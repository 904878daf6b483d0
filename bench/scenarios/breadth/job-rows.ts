/** Queues, scheduled records, retries and transactions. */
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Client from '../../../src/client/index.ts';
import { runTyped } from './client-rows.ts';
import { countdown, FEW, inCalls, messageOf, oneByOne, Order, type Row, SOME } from './row.ts';
import { newName, reading, type Work, writing } from './stage.ts';

const likeARequest = () => sleep(20 + Math.random() * 60);

const work =
  (handle?: () => Promise<void>): Work =>
  async ({ kafka }, topic, { count }) => {
    const { add, done } = countdown(count);
    const typed = kafka.topic(topic, { schema: Order });
    const worker = typed.worker({ groupId: newName('queue'), concurrency: 100 });
    await worker.run(async () => {
      if (handle) await handle();
      add();
    });
    await done;
    await worker.stop();
  };

const schedule =
  (isBatched: boolean, idOf?: (n: number) => string): Work =>
  ({ kafka }, topic, input) => {
    const typed = kafka.topic(topic);
    return inCalls(isBatched ? input : { ...input, perCall: 1 }, isBatched ? 4 : 256, (numbers) => {
      const messages = numbers.map((n) => ({
        ...(idOf && { id: idOf(n) }),
        key: `key-${n}`,
        value: input.order(n),
      }));
      return typed.schedule(messages, { delay: '24h' });
    });
  };

const ownId = (n: number): string => `reminder-${n}`;

const scheduleAndDeliver: Work = async (stage, topic, input) => {
  const typed = stage.kafka.topic(topic);
  await inCalls(input, 4, (numbers) => {
    const messages = numbers.map((n) => ({ key: `key-${n}`, value: input.order(n) }));
    return typed.schedule(messages, { delay: '1s' });
  });
  await stage.consume(topic, input.count, { groupId: topic });
};

const copy: Row['prepare'] = async (stage, input) => {
  const [source, target] = [await stage.topic(), await stage.topic()];
  await stage.send(source, input);
  return async () => {
    await stage.consume(source, input.count);
    await stage.send(target, input);
  };
};

/** The first attempt at each record fails. */
const failing =
  (options: Partial<Client.TopicConsumerOptions>): Work =>
  async ({ kafka }, topic, { count }) => {
    const { add, done } = countdown(count);
    const retriable = options.retryLater !== undefined;
    const consumer = kafka
      .topic(topic)
      .consumer({ ...options, groupId: newName('group'), fromBeginning: true, concurrency: 50 });
    await consumer.run(async ({ attempt }) => {
      if (!retriable || attempt > 1) add();
      if (attempt === 1) throw Object.assign(new Error('It failed.'), { retriable });
    });
    await done;
    await consumer.stop();
  };

const awaitEach =
  (isTransaction: boolean): Row['prepare'] =>
  async (stage, input) => {
    const topic = await stage.topic();
    const producer = stage.kafka.producer(isTransaction ? { transactionalId: newName('id') } : {});
    const send = (n: number) => {
      const record = { topic, messages: [messageOf(input, n)] };
      return isTransaction
        ? producer.transaction((one) => one.send(record))
        : producer.send(record);
    };
    await producer.connect();
    await send(0);
    return () => oneByOne(input.count, 1, send);
  };

const SLOW = { small: 5000 };
const AWAITED = { small: 200, large: 100 };

export const JOB_ROWS: readonly Row[] = [
  { name: 'queue', ...SOME, yardstick: 'consume-zod', prepare: reading(work()) },
  {
    name: 'typed-run-slow',
    ...SLOW,
    prepare: reading(runTyped({ concurrency: 100 }, likeARequest)),
  },
  {
    name: 'queue-slow',
    ...SLOW,
    yardstick: 'typed-run-slow',
    prepare: reading(work(likeARequest)),
  },
  { name: 'schedule-add', ...SOME, yardstick: 'send', prepare: writing(schedule(true)) },
  {
    name: 'schedule-add-single',
    ...FEW,
    yardstick: 'send-single',
    prepare: writing(schedule(false)),
  },
  { name: 'schedule-id', ...SOME, yardstick: 'send', prepare: writing(schedule(true, ownId)) },
  {
    name: 'schedule-id-single',
    ...FEW,
    yardstick: 'send-single',
    prepare: writing(schedule(false, ownId)),
  },
  { name: 'consume-and-send', ...SOME, prepare: copy },
  {
    name: 'schedule-deliver',
    ...SOME,
    yardstick: 'consume-and-send',
    prepare: writing(scheduleAndDeliver),
  },
  {
    name: 'retry-later',
    ...FEW,
    yardstick: 'consume-and-send',
    prepare: reading(failing({ retryLater: { delays: ['1s'] } })),
  },
  {
    name: 'dead-letters',
    ...FEW,
    yardstick: 'consume-and-send',
    prepare: reading(failing({ deadLetters: true })),
  },
  { name: 'send-awaited', ...AWAITED, prepare: awaitEach(false) },
  { name: 'transaction', ...AWAITED, yardstick: 'send-awaited', prepare: awaitEach(true) },
];
