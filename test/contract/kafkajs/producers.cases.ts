/** Programs that send, with and without transactions. */
import { compressSync, uncompressSync } from 'snappy';
import { program } from './compare.ts';
import {
  after,
  gate,
  idle,
  outcome,
  payloads,
  range,
  shape,
  status,
  type Trial,
  until,
  untyped,
} from './trial.ts';

const messages = [{ value: 'v' }];

/** Opens a transaction with one record. */
export async function begin(t: Trial, config?: object) {
  await t.fill(0);
  const producer = await t.transactional(config);
  const transaction = await producer.transaction();
  await transaction.send({ topic: t.topic, messages });
  return { producer, transaction };
}

export const PRODUCERS = [
  program('sends every field of a message', async (t) => {
    await t.fill(0, 2);
    const fixed = { partition: 1, timestamp: '1700000000000' };
    const all = [
      { key: 'k', value: 'ä', headers: { a: 'b', c: Buffer.from([0, 255]), d: ['e', 'f'] } },
      { key: Buffer.from([1]), value: null },
      { key: '', value: '' },
      { key: null, value: Buffer.alloc(1) },
    ];
    const sent = await (
      await t.producer()
    ).send({
      topic: t.topic,
      timeout: 60_000,
      acks: -1,
      messages: all.map((one) => ({ ...one, ...fixed })),
    });
    const read: unknown[] = [];
    await (
      await t.consumer()
    ).run({
      eachMessage: async ({ message: { key, value, headers, timestamp, attributes, offset } }) =>
        void read.push({ key, value, headers, timestamp, attributes, offset }),
    });
    await until(() => read.length === all.length);
    return { sent, read };
  }),

  program(
    'sends unusual messages',
    async (t) => {
      await t.fill(0);
      const producer = await t.producer();
      const send = (message: object, record?: object) =>
        outcome(
          async () =>
            (
              await producer.send({
                topic: t.topic,
                messages: [{ value: 'v', ...message }],
                ...record,
              })
            ).length,
        );
      return {
        none: await send({}, { messages: [] }),
        noList: await send({}, { messages: undefined }),
        noTopic: await send({}, { topic: '' }),
        badTopic: await send({}, { topic: 'no good' }),
        noValue: await send({ value: undefined }),
        undefinedHeader: await send({ headers: { a: undefined } }),
        emptyTimestamp: await send({ timestamp: '' }),
        numberTimestamp: await send({ timestamp: 1_700_000_000_000 }),
        textPartition: await send({ partition: '0' }),
        nullPartition: await send({ partition: null }),
        ownFields: await send({ id: 1, type: 'order' }),
        onRecord: await send({}, { key: 'k', partition: 0, headers: { a: 'b' } }),
        tooLarge: await send({ value: Buffer.alloc(2e6) }),
        compressed: await send(
          { value: Buffer.alloc(3e6) },
          { compression: t.lib.CompressionTypes.GZIP },
        ),
        object: await send({ value: {} }),
        unknownPartition: await send({ partition: 9 }),
        leaderAck: await send({}, { acks: 1 }),
        noAck: await send({}, { acks: 0 }),
      };
    },
    {
      'A message that kafkajs cannot encode': {
        undefinedHeader: ['TypeError', 1],
        emptyTimestamp: ['Error', 'KafkaJSNonRetriableError'],
        object: ['TypeError', 'KafkaJSNonRetriableError'],
      },
      '`send` to a partition that does not exist': {
        unknownPartition: [0, 'KafkaJSStaleTopicMetadataAssignment retriable'],
      },
      'The error of a failed `send`': {
        badTopic: ['KafkaJSNonRetriableError', 'KafkaJSProtocolError INVALID_TOPIC_EXCEPTION'],
      },
      '`send` with `acks: 0`': { noAck: [0, 1] },
    },
  ),

  program('sends to several topics at once', async (t) => {
    const topics = [t.topic, `${t.topic}-2`];
    for (const topic of topics) await t.fill(0, 1, topic);
    const producer = await t.producer();
    const sent = await producer.sendBatch({
      topicMessages: [...topics, t.topic].map((topic, at) => ({
        topic,
        messages: [{ value: String(at) }],
      })),
    });
    return { sent, empty: await outcome(() => producer.sendBatch({})), values: await t.values(2) };
  }),

  program('partitions by key', async (t) => {
    await t.fill(0, 7);
    const { DefaultPartitioner, LegacyPartitioner, JavaCompatiblePartitioner } = t.lib.Partitioners;
    for (const createPartitioner of [
      untyped(undefined),
      DefaultPartitioner,
      LegacyPartitioner,
      JavaCompatiblePartitioner,
    ]) {
      const producer = await t.producer({ createPartitioner });
      for (const key of [
        '',
        'a',
        'äöü€',
        '😀x',
        Buffer.from([255, 254, 128, 0, 200]),
        'a-rather-long-key-0123456789',
      ]) {
        t.seen.push(
          (await producer.send({ topic: t.topic, messages: [{ key, value: 'v' }] }))[0]!.partition,
        );
      }
    }
  }),

  program('spreads messages without a key', async (t) => {
    await t.fill(0, 3);
    await (
      await t.producer()
    ).send({ topic: t.topic, messages: range(6).map(() => ({ value: 'v' })) });
    return { ends: await t.setup.admin.fetchTopicOffsets(t.topic) };
  }),

  program('has its own partitioner', async (t) => {
    await t.fill(0, 3);
    let given: unknown;
    const producer = await t.producer({
      createPartitioner: () => (all) => {
        given = shape(all);
        return untyped(all.message.headers!['to']);
      },
    });
    const message = { key: 'k', value: 'v', partition: 0, tenant: 7, headers: { to: '2' } };
    return { sent: await producer.send({ topic: t.topic, messages: [message] }), given };
  }),

  program('registers a codec', async (t) => {
    await t.fill(0);
    const {
      CompressionCodecs: codecs,
      CompressionTypes: { Snappy, GZIP },
    } = t.lib;
    const [before, producer] = [codecs[Snappy], await t.producer()];
    codecs[Snappy] = () => ({
      compress: async ({ buffer }: { buffer: Buffer }) => (
        t.seen.push('compress'),
        compressSync(buffer)
      ),
      decompress: async (bytes: Buffer) => (t.seen.push('decompress'), uncompressSync(bytes)),
    });
    try {
      for (const compression of [Snappy, GZIP])
        await producer.send({
          topic: t.topic,
          compression,
          messages: [{ value: 'a'.repeat(200) }],
        });
      return { values: await t.values(2) };
    } finally {
      codecs[Snappy] = before;
    }
  }),

  program('connects for each send', async (t) => {
    await t.fill(0);
    const producer = t.kafka.producer();
    const send = () =>
      outcome(async () => (await producer.send({ topic: t.topic, messages }))[0]!.baseOffset);
    for (const _ of range(3)) {
      t.seen.push(await send());
      await producer.connect();
      t.seen.push(await send());
      await producer.disconnect();
    }
  }),

  program(
    'configures its producers',
    async (t) => {
      await t.fill(0);
      const send = (config: object, record?: object) =>
        status(async () =>
          (await t.producer(config)).send({ topic: t.topic, messages, ...record }),
        );
      return {
        noRetries: await send({ retry: { retries: 0 } }),
        idempotentWithoutRetries: await send({ idempotent: true, retry: { retries: 0 } }),
        idempotentWithOneAck: await send({ idempotent: true }, { acks: 1 }),
        unlimited: await Promise.all(
          [null, Number.NaN].map((maxInFlightRequests) => send({ maxInFlightRequests })),
        ),
        freshMetadata: await send({ metadataMaxAge: 0 }),
        newTopic: await send({}, { topic: `${t.topic}-new` }),
        unknownTopic: await send(
          { allowAutoTopicCreation: false, retry: { retries: 1 } },
          { topic: `${t.topic}-no` },
        ),
        noTransactions: await status(async () => (await t.producer()).transaction()),
        isIdempotent: t.kafka.producer().isIdempotent(),
      };
    },
    { 'Default of `idempotent`': { isIdempotent: [false, true] } },
  ),

  program('reads after a committed, an aborted and an open transaction', async (t) => {
    await t.fill(0);
    const producer = await t.transactional();
    for (const end of ['commit', 'abort', 'isActive'] as const) {
      const transaction = await producer.transaction();
      await transaction.sendBatch({
        topicMessages: [{ topic: t.topic, messages: [{ value: end }] }],
      });
      await transaction[end]();
    }
    const c = await t.consumer();
    let lag = '';
    await c.run({
      eachBatchAutoResolve: false,
      eachBatch: async (p) => {
        t.seen.push(p.batch.lastOffset());
        lag = `${p.batch.highWatermark} ${p.batch.offsetLag()}`;
        for (const { offset } of p.batch.messages) p.resolveOffset(untyped(Number(offset)));
      },
    });
    await idle(c);
    return { lag, all: await t.values(3, { readUncommitted: true }) };
  }),

  program('begins two transactions at once, and uses one after its commit', async (t) => {
    const producer = await t.transactional();
    const first = await producer.transaction();
    for (const call of [
      () => producer.transaction(),
      () => first.isActive(),
      () => first.commit(),
      () => first.isActive(),
      () => first.abort(),
      () => first.send({ topic: t.topic, messages }),
    ])
      t.seen.push(await outcome(call));
  }),

  program('commits its offsets in a transaction', async (t) => {
    await t.fill(3);
    const producer = await t.transactional();
    await (
      await t.consumer()
    ).run({
      autoCommit: false,
      eachMessage: async ({ topic, partition, message }) => {
        const transaction = await producer.transaction();
        await transaction.send({ topic: `${topic}-out`, messages });
        await transaction.sendOffsets({
          consumerGroupId: t.groupId,
          topics: [{ topic, partitions: [{ partition, offset: after(message) }] }],
        });
        await transaction.commit();
        t.seen.push(message.offset);
      },
    });
    await t.handled(3);
    await until(async () => (await t.committed()) === '3');
  }),

  program(
    'is fenced by a second producer',
    async (t) => {
      const { transaction } = await begin(t);
      await (await t.transactional()).transaction();
      return { commit: await status(() => transaction.commit()) };
    },
    {
      '`commit` of a fenced producer': {
        commit: [
          'KafkaJSProtocolError INVALID_PRODUCER_EPOCH',
          'KafkaJSProtocolError PRODUCER_FENCED',
        ],
      },
    },
  ),

  program(
    'commits after a failed send',
    async (t) => {
      const { transaction } = await begin(t);
      const sent = await status(() =>
        transaction.send({ topic: t.topic, messages: [{ value: Buffer.alloc(2e6) }] }),
      );
      return { sent, commit: await status(() => transaction.commit()) };
    },
    { '`commit` after a failed send': { commit: ['ok', 'KafkaJSNonRetriableError'] } },
  ),

  program(
    'commits while a send is in flight',
    async (t) => {
      const { transaction } = await begin(t);
      const {
        CompressionCodecs: codecs,
        CompressionTypes: { LZ4 },
      } = t.lib;
      const [before, began, free] = [codecs[LZ4], gate(), gate()];
      codecs[LZ4] = () => ({
        compress: () => (began.open(), free.then(() => Promise.reject(new TypeError('no')))),
      });
      const sent = status(() => transaction.send({ topic: t.topic, messages, compression: LZ4 }));
      await began;
      codecs[LZ4] = before;
      // A commit that waits for the send learns of its failure.
      const commit = status(() => transaction.commit());
      free.open();
      await sent;
      return { commit: await commit };
    },
    { '`commit` while sends are in flight': { commit: ['ok', 'KafkaJSNonRetriableError'] } },
  ),

  program(
    'disconnects during a transaction',
    async (t) => {
      const { producer } = await begin(t);
      const requests = payloads(producer, 'REQUEST');
      await producer.disconnect();
      return { hasEnded: requests.some(({ apiName }) => apiName === 'EndTxn') };
    },
    { '`disconnect()` during a transaction': { hasEnded: [false, true] } },
  ),
];
