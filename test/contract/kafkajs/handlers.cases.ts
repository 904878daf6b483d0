/** Programs whose handlers are slow, change their arguments, pause or throw. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Batch } from 'kafkajs';
import { program } from './compare.ts';
import { gate, idle, payloads, range, until, untyped } from './trial.ts';

const GIVES_UP = { retry: { retries: 3, restartOnFailure: async () => false } };

export const HANDLERS = [
  program(
    'reads to the end by END_BATCH_PROCESS, with a slow handler on three partitions',
    async (t) => {
      await t.fill(30, 3);
      const [c, done, ended] = [await t.consumer(), gate<object>(), new Set<number>()];
      const last: string[] = [];
      let [handled, reported, isAhead] = [0, 0, false];
      c.on(c.events.END_BATCH_PROCESS, ({ payload }) => {
        reported += payload.batchSize;
        isAhead ||= payload.lastOffset !== last[payload.partition];
        if (payload.offsetLag === '0' && ended.add(payload.partition).size === 3)
          done.open({ handled, reported, isAhead });
      });
      await c.run({
        eachMessage: async ({ partition, message }) => {
          await sleep(10);
          handled += 1;
          last[partition] = message.offset;
        },
      });
      return done;
    },
  ),

  program(
    'adds up START_BATCH_PROCESS, with a slow handler on two partitions',
    async (t) => {
      await t.fill(0, 2);
      const c = await t.consumer();
      const starts = payloads<{ batchSize: number }>(c, 'START_BATCH_PROCESS');
      await Promise.all([t.send(6, 0), t.send(6, 1)]);
      const fetches = payloads<{ numberOfBatches: number }>(c, 'FETCH');
      await c.run({
        eachMessage: async () => {
          // A turn ends only if the other partition's records have arrived.
          if (t.name === 'flotilla')
            await until(() => fetches.reduce((sum, one) => sum + one.numberOfBatches, 0) >= 2);
          t.seen.push(await sleep(110, 'x'));
        },
      });
      await t.handled(12);
      return { isExact: starts.reduce((sum, one) => sum + one.batchSize, 0) === 12 };
    },
    { 'A slow `eachMessage` on several partitions': { isExact: [true, false] } },
  ),
  ...[0, 5].map((count) =>
    program(
      `stops at two FETCH_STARTs without a batch, with ${count} records in each partition`,
      async (t) => {
        await t.fill(count, 3);
        const [c, done] = [await t.consumer(), gate<number>()];
        let hadBatch = true;
        c.on(c.events.END_BATCH_PROCESS, () => (hadBatch = true));
        c.on(c.events.FETCH_START, () => {
          if (!hadBatch) done.open(t.seen.length);
          hadBatch = false;
        });
        await c.run({ eachMessage: async () => void t.seen.push(await sleep(30, 'x')) });
        return { handled: await done };
      },
    ),
  ),

  program('waits for the first FETCH before it sends', async (t) => {
    await t.fill(2);
    const c = await t.consumer({}, { fromBeginning: false });
    const fetches = payloads(c, 'FETCH');
    await c.run({ eachMessage: t.note });
    await until(() => fetches.length > 0);
    await t.send(2);
    await t.handled(2);
  }),

  program('handles partitions concurrently, each in order', async (t) => {
    await t.fill(8, 4);
    const offsets = range(4).map((): string[] => []);
    let [running, most] = [0, 0];
    await (
      await t.consumer()
    ).run({
      partitionsConsumedConcurrently: 3,
      eachMessage: async ({ partition, message }) => {
        most = Math.max(most, (running += 1));
        await until(() => most >= 3);
        offsets[partition]!.push(await sleep(20, message.offset));
        running -= 1;
      },
    });
    await until(() => offsets.flat().length >= 32);
    return { offsets, most };
  }),

  program('replaces batch.messages', async (t) => {
    await t.fill(10);
    await (
      await t.consumer()
    ).run({
      eachBatch: async ({ batch }) => {
        batch.messages = batch.messages
          .slice(2)
          .map((one) => ({ ...one, value: Buffer.from('new') }));
        t.seen.push(
          ...batch.messages.map(({ value }) => value),
          batch.firstOffset(),
          batch.lastOffset(),
          batch.offsetLagLow(),
        );
        batch.messages = [];
        t.seen.push(batch.isEmpty());
      },
    });
    await t.handled(1);
  }),

  program('shortens batch.messages', async (t) => {
    await t.fill(10);
    await (
      await t.consumer()
    ).run({
      eachBatchAutoResolve: false,
      eachBatch: async (p) => {
        p.batch.messages.splice(3);
        for (const { offset } of p.batch.messages) {
          t.seen.push(offset);
          p.resolveOffset(offset);
        }
      },
    });
    await until(async () => (await t.committed()) === '10');
  }),

  program(
    'copies, serializes and clones the batch',
    async (t) => {
      await t.fill(2);
      const given = gate<Batch>();
      await (await t.consumer()).run({ eachBatch: async ({ batch }) => given.open(batch) });
      const batch = await given;
      const copies = [
        { ...batch },
        JSON.parse(JSON.stringify(batch)) as Batch,
        structuredClone(batch),
      ];
      const rest = (object: object, typed: string) =>
        Object.keys(object)
          .filter((key) => !typed.split(' ').includes(key))
          .sort()
          .join(' ');
      return {
        copies: copies.map((one) => [
          one.topic,
          one.partition,
          one.highWatermark,
          one.messages.length,
        ]),
        batch: rest(batch, 'topic partition highWatermark messages'),
        message: rest(
          batch.messages[0]!,
          'key value timestamp attributes offset headers magicByte',
        ),
        magicByte: Object(batch.messages[0]).magicByte,
      };
    },
    {
      "Fields that kafkajs's types do not declare": {
        batch: ['fetchedOffset messagesWithinOffset rawMessages', ''],
        message: ['batchContext isControlRecord', ''],
      },
    },
  ),

  program('changes values in place, on two partitions', async (t) => {
    await t.fill(20, 2);
    const values: string[][] = [[], []];
    await (
      await t.consumer()
    ).run({
      eachMessage: async ({ partition, message }) => {
        values[partition]!.push(String(message.value!.reverse()));
        t.seen.push(await sleep(10, 'x'));
      },
    });
    await t.handled(40);
    return { values };
  }),

  program('wipes a value, and throws', async (t) => {
    await t.fill(3);
    await (
      await t.consumer()
    ).run({
      eachMessage: async ({ message }) => {
        t.seen.push(String(message.value));
        message.value!.fill(0);
        if ([2, 3].includes(t.seen.length)) throw new Error('busy');
      },
    });
    await t.handled(5);
  }),

  program('forwards a message as it is', async (t) => {
    await t.fill(1);
    const [producer, sent] = [await t.producer(), gate<unknown>()];
    await (
      await t.consumer()
    ).run({
      eachMessage: async ({ message }) =>
        sent.open(producer.send({ topic: `${t.topic}-out`, messages: [message] })),
    });
    return { sent: await sent };
  }),
  ...[{ maxBytesPerPartition: 700 }, { maxBytes: 700 }].map((limit) =>
    program(`limits its batches with ${Object.keys(limit)[0]}`, async (t) => {
      await t.fill(0);
      for (const _ of range(25)) await t.send(1);
      await (
        await t.consumer(limit)
      ).run({ eachBatch: async ({ batch }) => void t.seen.push(batch.messages.length) });
      await until(async () => (await t.committed()) === '25');
    }),
  ),

  program('sets eachMessage to null beside eachBatch', async (t) => {
    await t.fill(3);
    await (
      await t.consumer()
    ).run({
      eachMessage: untyped(null),
      eachBatch: async ({ batch }) => void t.seen.push(batch.messages.length),
    });
    await t.handled(1);
  }),

  program('pauses and throws, and resumes later', async (t) => {
    await t.fill(4);
    await (
      await t.consumer()
    ).run({
      eachMessage: async (p) => {
        if (t.seen.push(p.message.offset) !== 2) return;
        setTimeout(p.pause(), 100);
        throw new Error('busy');
      },
    });
    await t.handled(5);
  }),

  program('pauses with partition instead of partitions', async (t) => {
    await t.fill(4);
    const c = await t.consumer();
    await c.run({
      eachMessage: async ({ topic, partition, message }) => {
        if (t.seen.push(message.offset) !== 2) return;
        c.pause([untyped({ topic, partition })]);
        await sleep(0);
        setTimeout(() => c.resume([untyped({ topic, partition })]), 50);
      },
    });
    await t.handled(4);
  }),

  program('pauses one of two partitions', async (t) => {
    await t.fill(2, 2);
    const c = await t.consumer();
    const started = c.run({ eachMessage: async ({ partition }) => void t.seen.push(partition) });
    c.pause([{ topic: t.topic, partitions: [0] }]);
    await started;
    await idle(c);
    const paused = c.paused();
    c.resume(paused);
    await t.handled(4);
    return { paused, afterwards: c.paused() };
  }),

  program('pauses in the last handler before a stop, and runs again', async (t) => {
    await t.fill(3);
    const [c, stopped] = [await t.consumer(), gate()];
    await c.run({
      eachMessage: async ({ topic }) => {
        stopped.open(c.stop());
        await sleep(20);
        c.pause([{ topic }]);
      },
    });
    await stopped;
    await c.run({ eachMessage: t.note });
    await t.handled(2);
  }),

  program('resolves a part of its batch, and throws', async (t) => {
    await t.fill(5);
    await (
      await t.consumer()
    ).run({
      eachBatch: async (p) => {
        for (const { offset } of p.batch.messages) {
          if (t.seen.push(offset) === 3) throw new Error('busy');
          p.resolveOffset(offset);
        }
      },
    });
    await t.handled(6);
  }),

  program('refuses the restart', async (t) => {
    await t.fill(3);
    const restartOnFailure = async (error: Error) => {
      const { cause, retryCount } = error as Error & { retryCount: number };
      t.seen.push(error.name, Object(cause).code, retryCount);
      return false;
    };
    await (
      await t.consumer({ retry: { retries: 2, restartOnFailure } })
    ).run({
      eachMessage: async ({ message }) => {
        if (message.offset === '1') throw Object.assign(new Error('busy'), { code: 'MINE' });
      },
    });
    await t.handled(Infinity);
  }),
  ...[false, undefined].map((retriable) =>
    program(`throws a plain object with retriable: ${retriable}`, async (t) => {
      await t.fill(1);
      const c = await t.consumer(GIVES_UP);
      c.on(c.events.CRASH, ({ payload }) => t.seen.push(Object(payload.error.cause).status));
      await c.run({ eachMessage: () => Promise.reject({ status: 400, message: 'no', retriable }) });
      await t.handled(1);
    }),
  ),

  program(
    'throws a TypeError',
    async (t) => {
      await t.fill(1);
      await (
        await t.consumer(GIVES_UP)
      ).run({
        eachMessage: async (p) => {
          await t.note(p);
          throw new TypeError('a bug');
        },
      });
      await t.handled(Infinity);
    },
    { 'A `TypeError` or another sign of a bug': { seen: ['0', '0 0 0 0'] } },
  ),

  program('sends in a handler before its producer has connected', async (t) => {
    await t.fill(3);
    const producer = t.own(t.kafka.producer());
    await (
      await t.consumer()
    ).run({
      eachMessage: async (p) => {
        await producer
          .send({ topic: `${t.topic}-out`, messages: [{ value: 'v' }] })
          .catch((error: unknown) => producer.connect().then(() => Promise.reject(error)));
        await t.note(p);
      },
    });
    await t.handled(3);
  }),
  ...['eachMessage', 'eachBatch'].map((handler) =>
    program(`seeks back and throws in ${handler}`, async (t) => {
      await t.fill(1);
      const c = await t.consumer(GIVES_UP);
      await c.run({
        [handler]: async () => {
          t.seen.push('call');
          c.seek({ topic: t.topic, partition: 0, offset: '0' });
          throw new Error('The database is down.');
        },
      });
      await t.handled(20);
    }),
  ),
];
