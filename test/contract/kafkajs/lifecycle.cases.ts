/** Programs that configure, start, watch and stop their clients. */
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { program } from './compare.ts';
import {
  after,
  gate,
  idle,
  ignore,
  outcome,
  payloads,
  range,
  RETRY,
  shape,
  status,
  until,
  untyped,
} from './trial.ts';

const REJECTED = ['ok', 'KafkaJSNonRetriableError'] as const;

export const LIFECYCLE = [
  program('imports every name', async ({ lib }) => ({
    missing: Object.keys(kafkajs).filter((name) => !(name in lib)),
    constants: [
      lib.logLevel,
      lib.CompressionTypes,
      lib.ConfigSource,
      lib.AclResourceTypes,
      lib.AclOperationTypes,
      lib.AclPermissionTypes,
      lib.ResourcePatternTypes,
    ],
  })),
  ...[0, 1].map((awaited) =>
    program(`awaits ${awaited} of six calls of subscribe, and never calls connect`, async (t) => {
      const topics = range(6).map((at) => `${t.topic}-${at}`);
      await Promise.all(topics.map((topic) => t.fill(1, 1, topic)));
      const c = t.member();
      for (const [at, topic] of topics.entries()) {
        const subscribed = c.subscribe({ topic, fromBeginning: true });
        if (at < awaited) await subscribed;
      }
      await c.run({ eachMessage: t.note });
      await t.handled(6);
    }),
  ),

  program(
    'calls without connect, and after disconnect',
    async (t) => {
      await t.fill(1);
      const [admin, c] = [t.own(t.kafka.admin()), t.member()];
      const calls = async (topic: string) => [
        await status(() => admin.listTopics()),
        await status(() => c.describeGroup()),
        await status(() => c.subscribe({ topic })),
      ];
      const before = await calls(t.topic);
      await Promise.all([admin.disconnect(), c.disconnect()]);
      return { before, late: await calls(`${t.topic}-2`) };
    },
    {
      'An admin call, `subscribe` or `describeGroup` after `disconnect()`': {
        late: [
          ['ok', 'ok', 'ok'],
          ['KafkaJSError', 'KafkaJSError', 'KafkaJSError'],
        ],
      },
    },
  ),

  program(
    'subscribes to a pattern that a later topic matches',
    async (t) => {
      await t.fill(1);
      const c = await t.consumer({ metadataMaxAge: 100 }, { topics: [new RegExp(`^${t.topic}`)] });
      await t.fill(1, 1, `${t.topic}.failed`);
      await c.run({ eachMessage: t.note });
      await t.handled(t.name === 'flotilla' ? 2 : 1);
      await idle(c);
    },
    { 'A pattern in `subscribe`': { seen: ['0', '0 0'] } },
  ),

  program(
    'passes options that kafkajs ignores',
    async (t) => {
      await t.fill(0);
      let count = 0;
      const start = (config: object, subscription = {}, run = {}) =>
        status(async () => {
          const c = t.own(
            t.kafka.consumer({
              groupId: `${t.groupId}-${(count += 1)}`,
              maxWaitTimeInMs: 50,
              ...config,
            }),
          );
          await c.subscribe({ topic: t.topic, ...subscription });
          await c.run({ eachMessage: ignore, ...run });
        });
      const producer = await t.producer();
      return {
        fromBeginning: await start({ fromBeginning: true }),
        autoCommit: await start({ autoCommit: false }),
        autoOffsetReset: await start({ autoOffsetReset: 'earliest' }),
        delay: await status(() =>
          producer.send(untyped({ topic: t.topic, messages: [{ value: 'v' }], delay: 5 })),
        ),
        concurrency: await start({}, {}, { concurrency: 2, autoCommit: false }),
        maxAge: await start({ metadataMaxAge: Number.NaN }),
        retries: await start({ retry: { retries: 8, maxRetryTime: Number.NaN } }),
        harmless: [
          await start({
            maxPollInterval: 1000,
            isolationLevel: 0,
            maxInFlightRequests: Number.NaN,
          }),
          await start({}, { partition: 0, topics: undefined, fromBeginning: 'false' }),
          await start(
            {},
            {},
            {
              autoCommitInterval: Number.NaN,
              autoCommitThreshold: Number.NaN,
              signal: new AbortController().signal,
            },
          ),
        ],
      };
    },
    {
      'An option that kafkajs ignores': {
        fromBeginning: REJECTED,
        autoCommit: REJECTED,
        autoOffsetReset: REJECTED,
        delay: REJECTED,
      },
      '`concurrency` in `run`': { concurrency: REJECTED },
    },
  ),

  program(
    'passes invalid arguments to a consumer',
    async (t) => {
      await t.fill(0);
      const [c, { topic }] = [await t.consumer({ allowAutoTopicCreation: false }), t];
      const place = { topic, partition: 0, offset: '0' };
      const early = [
        () => c.seek(place),
        () => c.pause([{ topic }]),
        () => c.resume([{ topic }]),
        () => c.paused(),
        () => c.commitOffsets([place]),
        () => c.subscribe(untyped({})),
        () => c.subscribe(untyped({ topics: topic })),
        () => c.subscribe({ topics: [] }),
        () => c.on(untyped('no'), String),
        () => t.kafka.consumer({ groupId: '' }),
        () => t.kafka.consumer({ groupId: 'g', heartbeatInterval: 9, sessionTimeout: 9 }),
      ];
      const before = await Promise.all(early.map(outcome));
      await c.run({ eachMessage: ignore });
      const late = [
        () => c.subscribe({ topic }),
        () => c.run({ eachMessage: ignore }),
        () => c.seek({ ...place, offset: '-3' }),
        () => c.seek({ ...place, partition: untyped('x') }),
        () => c.commitOffsets([]),
        () => c.commitOffsets([{ ...place, offset: '-1' }]),
        () => c.commitOffsets([{ ...place, metadata: untyped(1) }]),
        () => c.pause([untyped({})]),
        () => c.pause([{ topic, partitions: untyped(0) }]),
      ];
      return {
        before,
        running: await Promise.all(late.map(outcome)),
        unknown: await status(() =>
          t.consumer(
            { allowAutoTopicCreation: false, retry: { retries: 1 } },
            { topic: `${topic}-no` },
          ),
        ),
        noGroup: await status(() => t.kafka.consumer(untyped({}))),
      };
    },
    { '`consumer()` without `groupId`': { noGroup: ['KafkaJSNonRetriableError', 'ok'] } },
  ),

  program(
    'runs without a subscription, or without a handler',
    async (t) => {
      await t.fill(0);
      const [first, second] = [t.member({ groupId: `${t.groupId}-2` }), await t.consumer()];
      return {
        noTopic: await status(() => first.run({ eachMessage: ignore })),
        noHandler: await status(() => second.run()),
      };
    },
    {
      '`run` before `subscribe`, or without a handler': {
        noTopic: REJECTED,
        noHandler: REJECTED,
        events: ['join, join', ', '],
      },
    },
  ),

  program(
    'restarts after a crash',
    async (t) => {
      await t.fill(1);
      const c = await t.consumer({ retry: { retries: 1 } });
      for (const name of ['CONNECT', 'GROUP_JOIN', 'CRASH', 'STOP', 'DISCONNECT'] as const)
        c.on(c.events[name], () => t.seen.push(name));
      const resumed = gate<unknown>();
      c.on(c.events.CRASH, () => resumed.open(status(() => c.resume([{ topic: t.topic }]))));
      await c.run({
        eachMessage: async () => {
          if (t.crashes.length === 0) throw new Error('busy');
        },
      });
      await until(async () => (await t.committed()) === '1');
      return { resumed: await resumed };
    },
    {
      '`CONNECT` and `DISCONNECT`': {
        seen: [
          'CONNECT GROUP_JOIN STOP DISCONNECT CRASH CONNECT GROUP_JOIN STOP DISCONNECT',
          'GROUP_JOIN STOP CRASH CONNECT GROUP_JOIN STOP DISCONNECT',
        ],
      },
      '`pause`, `resume` or `seek` between a crash and the restart': {
        resumed: ['KafkaJSNonRetriableError', 'ok'],
      },
    },
  ),

  program(
    "reads the payloads of a consumer's events",
    async (t) => {
      await t.fill(2);
      const c = await t.consumer();
      const names = [
        'FETCH',
        'FETCH_START',
        'COMMIT_OFFSETS',
        'GROUP_JOIN',
        'HEARTBEAT',
        'START_BATCH_PROCESS',
        'END_BATCH_PROCESS',
        'REQUEST',
      ] as const;
      const all = names.map((name) => payloads(c, name));
      const event = gate<{ id: unknown }>();
      c.on(c.events.HEARTBEAT, event.open);
      await c.run({ eachMessage: t.note });
      await until(() => all.every(({ length }) => length > 0));
      const [fetch, start, commit, ...others] = all.map(([first]) => first!);
      const { topics } = commit as unknown as kafkajs.Offsets;
      return {
        keys: [await event, fetch!, start!, commit!].map((one) => Object.keys(one).sort()),
        types: [(await event).id, fetch!['nodeId'], topics[0]!.partitions[0]!.partition]
          .map(shape)
          .join(' '),
        others: others.map(shape),
        group: shape(await c.describeGroup()),
      };
    },
    {
      'Types in events and in `uncommittedOffsets()`': {
        types: ['number string string', 'string number number'],
      },
    },
  ),

  program(
    'watches a producer and an admin client',
    async (t) => {
      await t.fill(0);
      const [producer, admin] = [
        t.kafka.producer({ maxInFlightRequests: 1 }),
        t.kafka.admin({ retry: RETRY }),
      ];
      const names = ['CONNECT', 'REQUEST', 'DISCONNECT'] as const;
      const found = [producer, admin].flatMap((client) =>
        names.map((name) => payloads(client, name)),
      );
      found.push(payloads(producer, 'REQUEST_QUEUE_SIZE'));
      producer.on(producer.events.CONNECT, () => t.seen.push('removed'))();
      await Promise.all([producer.connect(), admin.connect()]);
      await Promise.all([
        admin.listTopics(),
        ...range(3).map(() => producer.send({ topic: t.topic, messages: [{ value: 'v' }] })),
      ]);
      await Promise.all([producer.disconnect(), admin.disconnect()]);
      return {
        found: found.map(shape),
        names: [producer.events, admin.events],
        hasSize: found[1]![0]!['size'] !== 0,
      };
    },
    { '`size` in `REQUEST`': { hasSize: [true, false] } },
  ),

  program('disconnects twice while a handler runs', async (t) => {
    await t.fill(5);
    const [c, stopped] = [await t.consumer(), gate<unknown>()];
    await c.run({
      eachMessage: async (p) => {
        if (p.message.offset === '1') stopped.open(Promise.all([c.disconnect(), c.disconnect()]));
        await sleep(50);
        await p.heartbeat();
        await t.note(p);
      },
    });
    await stopped;
  }),

  program(
    'returns from eachBatch because isRunning is false',
    async (t) => {
      await t.fill(5);
      const [c, stopped] = [await t.consumer(), gate()];
      await c.run({
        eachBatch: async (p) => {
          p.resolveOffset('1');
          stopped.open(c.stop());
          await until(() => !p.isRunning());
        },
      });
      await stopped;
    },
    { '`eachBatch` returns early because `isRunning()` is false': { committed: ['5', '2'] } },
  ),

  program('commits from a timer while it stops', async (t) => {
    await t.fill(0);
    const c = await t.consumer();
    await c.run({ autoCommit: false, eachMessage: ignore });
    const stopped = c.stop();
    await new Promise(setImmediate);
    return {
      commit: await status(() => c.commitOffsets([{ topic: t.topic, partition: 0, offset: '0' }])),
      stopped: await outcome(() => stopped),
    };
  }),

  program(
    'commits in its last handler while it stops',
    async (t) => {
      await t.fill(3);
      const [c, stopped] = [await t.consumer(), gate()];
      await c.run({
        autoCommit: false,
        eachMessage: async ({ topic, partition, message }) => {
          stopped.open(c.stop());
          await sleep(20);
          await c.commitOffsets([{ topic, partition, offset: after(message) }]);
        },
      });
      await stopped;
    },
    { '`commitOffsets` during `stop()`': { committed: ['0', '1'] } },
  ),

  program(
    'finds its brokers with a function',
    async (t) => {
      const connect = (brokers: () => Promise<string[]>) =>
        status(() =>
          t
            .own(
              t
                .client({
                  brokers,
                  retry: { retries: 0 },
                  ssl: false,
                  enforceRequestTimeout: false,
                })
                .admin(),
            )
            .connect(),
        );
      return {
        found: await connect(async () => t.brokers),
        none: await connect(async () => []),
        failed: await connect(() => Promise.reject(new Error('no'))),
      };
    },
    {
      'A `brokers` function that fails or returns nothing': {
        none: ['KafkaJSNonRetriableError', 'KafkaJSNumberOfRetriesExceeded'],
        failed: ['KafkaJSConnectionError retriable', 'KafkaJSNumberOfRetriesExceeded'],
      },
    },
  ),

  program(
    'has its own socket factory',
    async (t) => ({
      created: await status(() => t.client({ socketFactory: untyped(ignore) })),
    }),
    { '`socketFactory`': { created: ['ok', 'KafkaJSNotImplemented'] } },
  ),

  program(
    'has its own logger',
    async (t) => {
      const entries: unknown[] = [];
      const logCreator =
        () =>
        ({ level, label, log }: kafkajs.LogEntry) =>
          void (log['mine'] && entries.push([level, label, log.message, shape(log)]));
      const kafka = t.client({ logLevel: t.lib.logLevel.ERROR, logCreator });
      const clients = [kafka.producer(), kafka.consumer({ groupId: 'g' }), kafka.admin(), kafka];
      for (const client of clients) {
        client.logger().error('before', { mine: true });
        client.logger().setLogLevel(t.lib.logLevel.DEBUG);
        client.logger().debug('then', { mine: true });
      }
      const levels: unknown[] = [];
      new t.lib.Kafka({
        brokers: t.brokers,
        logCreator: (level) => (levels.push(level), ignore),
      }).logger();
      let otherLines = 0;
      const other = t.client({ logCreator: () => () => (otherLines += 1) });
      other.admin().logger().setLogLevel(t.lib.logLevel.INFO);
      other.logger().info('root');
      return { entries, level: levels[0], otherLines };
    },
    { 'Default of `logLevel`': { level: [4, 2] } },
  ),
];
