// Goal: no option is ignored silently, and what kafkajs programs pass causes no warning.
// Method: call the public API in a simulated cluster, with a logger that collects the warnings.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type * as kafkajs from 'kafkajs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  connect,
  connectAny,
  Kafka,
  logLevel,
  type KafkaConfig,
} from '../../../src/client/index.ts';
import { createResumableStreamContext } from '../../../src/resumable-stream/index.ts';
import { simulate, type SimulatedCluster } from '../../../src/testing/index.ts';

/** Passes options as a program without types does. */
const untyped = (options: unknown) => options as never;
const topic = 'orders';
const groupId = 'billing';
const messages = [{ value: 'tea' }];
const eachMessage = (): void => undefined;

type Untyped = (...all: unknown[]) => unknown;

class Reminder {
  readonly topic = topic;
  readonly messages = messages;
  get delay(): string {
    return '1h';
  }
}

function logTo(warnings: string[]): Partial<KafkaConfig> {
  return {
    logLevel: logLevel.WARN,
    logCreator: () => (entry) => void warnings.push(entry.log.message),
  };
}

function withKafka(
  test: (kafka: Kafka, warnings: string[], cluster: SimulatedCluster) => Promise<void>,
): Promise<void> {
  return simulate({ brokers: 1, topics: { orders: 1 }, seed: 1 }, (cluster) => {
    const warnings: string[] = [];
    return test(cluster.kafka(logTo(warnings)), warnings, cluster);
  });
}

describe('an option that would change which records are handled, or when', () => {
  // A call that passes the check connects on demand.
  const createSocket = () => Promise.reject(new Error('No network.'));
  const kafka = new Kafka({
    brokers: ['ws://unused.invalid'],
    logLevel: logLevel.NOTHING,
    createSocket,
  });
  const member = (config?: object) => kafka.consumer({ groupId, ...config });
  const worker = (config?: object) => kafka.shareConsumer({ groupId, ...config });
  const producer = kafka.producer();
  const admin = kafka.admin();
  const calls = {
    consumer: (options: never) => kafka.consumer(options),
    member,
    'member, then subscribe': (config: never) => member(config).subscribe({ topic }),
    'member, then run': (config: never) => member(config).run({ eachMessage }),
    subscribe: (options: object) => member().subscribe({ topic, ...options }),
    'subscribe without a group': (options: object) =>
      kafka.consumer().subscribe({ topic, ...options }),
    run: (options: object) => member().run({ eachMessage, ...options }),
    stream: (options: never) => member().stream(options),
    seek: (options: object) => member().seek({ topic, partition: 0, offset: 0, ...options }),
    send: (options: object) => producer.send({ topic, messages, ...options }),
    message: (options: object) => producer.send({ topic, messages: [{ value: '', ...options }] }),
    sendBatch: (options: never) => producer.sendBatch(options),
    schedule: (options: object) => producer.schedule({ topic, messages, delay: 1, ...options }),
    table: (options: never) => kafka.table(topic, options),
    worker,
    'worker, then subscribe': (config: never) => worker(config).subscribe({ topics: [topic] }),
    'run of a worker': (options: never) => (worker().run as Untyped)(eachMessage, options),
    'send of an instance': (record: never) => producer.send(record),
    commitOffsets: (options: object) =>
      member().commitOffsets([{ topic, partition: 0, offset: 0, ...options }]),
    resetOffsets: (options: object) => admin.resetOffsets({ groupId, topic, ...options }),
    deleteTopics: (options: object) => admin.deleteTopics({ topics: [topic], ...options }),
    deleteAcls: (filter: never) => admin.deleteAcls({ filters: [filter] }),
    retryDeadLetters: (options: object) => admin.retryDeadLetters({ groupId, ...options }),
    resumable: (options: object) => createResumableStreamContext({ waitUntil: null, ...options }),
  };

  it.each<[keyof typeof calls, object, string]>([
    ['consumer', { groupID: 'a' }, '"groupId"'],
    ['consumer', { 'group.id': 'a' }, '"groupId"'],
    ['consumer', { kafkaJS: { groupId } }, 'without a groupId'],
    ['member', { gapPolicy: 'error' }, "'fail'"],
    ['member, then subscribe', { fromBeginning: true }, '"fromBeginning" in subscribe()'],
    ['member, then subscribe', { 'auto.offset.reset': 'earliest' }, 'in subscribe()'],
    ['member, then run', { 'enable.auto.commit': false }, '"autoCommit" in run()'],
    ['subscribe', { fromBegining: true }, '"fromBeginning"'],
    ['subscribe', { since: '1h' }, 'kafka.read()'],
    ['subscribe without a group', { groupId }, '"groupId" in consumer()'],
    ['run', { autoCommit: 'false' }, 'true or false'],
    ['deleteAcls', { principle: 'User:ann' }, '"principal"'],
    ['run', { autocommit: false }, '"autoCommit"'],
    ['run', { retryLater: { delays: [1], dlq: 'a' } }, '"parkIn"'],
    ['stream', { eachMessage }, 'run()'],
    ['seek', { offset: new Date(0) }, 'fetchTopicOffsetsByTimestamp'],
    ['send', { delay: '1h' }, 'schedule()'],
    ['send', { delayMs: 5000 }, 'schedule()'],
    ['message', { at: new Date(0) }, 'schedule()'],
    ['sendBatch', { topicMessage: [{ topic, messages }] }, '"topicMessages"'],
    ['sendBatch', { topicMessages: [{ topic, messages, delay: 5 }] }, 'schedule()'],
    ['schedule', { id: 'a' }, 'each message'],
    ['schedule', { messages: [{ value: '', jobId: 'a' }] }, '"id"'],
    ['table', { prefix: 'a' }, '"keyPrefix"'],
    ['worker', { maxAttempts: 1 }, '"attempts"'],
    ['worker', { limiter: { max: 1 } }, '"rateLimit"'],
    ['worker', { handlerTimeout: 0 }, 'Infinity'],
    ['worker, then subscribe', { fromBeginning: false }, 'in subscribe()'],
    ['run of a worker', { concurrency: 1 }, '"concurrency" in shareConsumer()'],
    ['send of an instance', new Reminder(), 'schedule()'],
    ['commitOffsets', { offset: new Date(1e12) }, 'cannot be a date'],
    ['resetOffsets', { fromBeginning: true }, '"earliest"'],
    ['resetOffsets', { partitions: [0] }, 'setOffsets()'],
    ['deleteTopics', { validateOnly: true }, 'no dry run'],
    ['retryDeadLetters', { id: 'orders/0/1' }, '"ids"'],
    ['resumable', { ttl: 60 }, '"ttlSeconds"'],
  ])('is rejected by %s: %o', async (call, options, advice) => {
    await expect((async () => calls[call](untyped(options)))()).rejects.toThrow(advice);
  });

  it('is rejected by run() if subscribe() should have had it', () =>
    withKafka(async (kafka) => {
      await using consumer = kafka.consumer({ groupId });
      await consumer.connect();
      await consumer.subscribe({ topic });
      const run = consumer.run(untyped({ eachMessage, fromBeginning: true }));
      await expect(run).rejects.toThrow('"fromBeginning" in subscribe()');
    }));

  it('gets only a warning if kafkajs runs with it, and loses no record', () =>
    withKafka(async (kafka, warnings) => {
      await using consumer = kafka.consumer(untyped({ groupId, isolationLevel: 0 }));
      await consumer.subscribe(untyped({ topic, partition: 0, fromBeginning: 'false' }));
      await consumer.run(
        untyped({ eachMessage, signal: AbortSignal.abort(), autoCommitInterval: Number.NaN }),
      );
      consumer.pause([untyped({ topic, partition: 0 })]);
      const advice = [
        '"readUncommitted"',
        'assign()',
        'counts as true',
        'stop()',
        'NaN',
        '"partitions"',
      ];
      expect(warnings).toEqual(advice.map((text) => expect.stringContaining(text)));
    }));

  it('is rejected by the retry() of a job', () =>
    withKafka(async (kafka) => {
      await using producer = kafka.producer();
      await producer.connect();
      await producer.send({ topic, messages });
      await using worker = kafka.shareConsumer({ groupId });
      await worker.subscribe({ topics: [topic] });
      const job = (await worker.messages().next()).value;
      expect(() => job.retry({ delayMs: 60_000 })).toThrow('"delay"');
      await job.ack();
    }));

  it('is accepted if it is also set in its place, or has the default value', () =>
    withKafka(async (kafka) => {
      const shared = { groupId, topic, fromBeginning: true, 'enable.auto.commit': true };
      await using consumer = kafka.consumer(shared);
      await consumer.connect();
      await consumer.subscribe(shared);
      await consumer.run({ ...shared, eachMessage });
      await using producer = kafka.producer();
      await producer.connect();
      await producer.send(untyped({ topic, messages, delay: 0 }));
      const later = producer.send(untyped({ topic, messages, delay: 1 }));
      await expect(later).rejects.toThrow('schedule()');
    }));

  it('is accepted if it is unset, or is the partition count of a topic', () =>
    withKafka(async (kafka) => {
      await using consumer = kafka.consumer(untyped({ label: undefined, region: null }));
      await consumer.connect();
      await expect(consumer.subscribe(untyped({ topic, partitions: 1 }))).resolves.toBeUndefined();
    }));

  it('is honored by table(): signal', () =>
    withKafka(async (kafka) => {
      const stop = new AbortController();
      const table = kafka.table(topic, { signal: stop.signal });
      await table.ready;
      const change = table.changes().next();
      stop.abort();
      expect((await change).done).toBe(true);
      await expect(kafka.table(topic, { signal: stop.signal }).ready).rejects.toThrow('closed');
    }));
});

describe('any other unknown option', () => {
  it('gets one warning, and the call succeeds', () =>
    withKafka(async (kafka, warnings) => {
      await using producer = kafka.producer(untyped({ linger: 5, retry: { retrys: 3 } }));
      await producer.connect();
      for (const timestamp of [1_735_000_000, 1_735_000_001]) {
        await producer.send({ topic, messages: [untyped({ value: '', header: {}, timestamp })] });
      }
      expect(warnings).toEqual([
        'producer() ignores the unknown option "linger"; did you mean "lingerMs"?',
        'retry ignores the unknown option "retrys"; did you mean "retries"?',
        'A message ignores the unknown option "header"; did you mean "headers"?',
        expect.stringContaining('not seconds'),
      ]);
    }));

  it('is not looked for in bytes, or in the other getters of a class', () =>
    withKafka(async (kafka, warnings) => {
      class Order {
        readonly value = 'tea';
        get total(): never {
          throw new Error('The order is not loaded.');
        }
      }
      await using producer = kafka.producer();
      await producer.connect();
      await producer.send({ topic, messages: [Object.freeze(new Order())] });
      const bytes = producer.send({ topic, messages: [untyped(Buffer.from('tea'))] });
      await expect(bytes).rejects.toThrow('has no value');
      expect(warnings).toEqual([]);
    }));

  it('gets a warning if it names topics for a worker to pause or resume', () => {
    const warnings: string[] = [];
    const kafka = new Kafka({ brokers: ['ws://unused.invalid'], ...logTo(warnings) });
    const worker: Record<'pause' | 'resume', (topics?: unknown) => void> = kafka.shareConsumer({
      groupId,
    });
    worker.pause();
    expect(warnings).toEqual([]);
    worker.pause([{ topic }]);
    worker.resume([{ topic }]);
    expect(warnings).toEqual([expect.stringContaining('all of its topics')]);
  });

  it('gets no warning after the first hundred', () => {
    const warnings: string[] = [];
    const kafka = new Kafka({ brokers: ['ws://unused.invalid'], ...logTo(warnings) });
    for (let i = 0; i < 300; i += 1) kafka.producer({ [`extra${i}`]: 1 });
    expect(warnings).toHaveLength(100);
  });

  it('gets one warning from all resumable stream contexts', () => {
    using warn = vi.spyOn(console, 'warn').mockReturnValue();
    for (const redis of [1, 2]) createResumableStreamContext(untyped({ waitUntil: null, redis }));
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('"redis"'));
  });
});

// NestJS passes the application's kafkajs options on, and adds only options of kafkajs.
it('every option of kafkajs is silent', () =>
  withKafka(async (_, warnings, cluster) => {
    type Every<Options> = Record<keyof Options, unknown>;
    const retry: Every<kafkajs.RetryOptions> = {
      maxRetryTime: 1000,
      initialRetryTime: 100,
      factor: 0.2,
      multiplier: 2,
      retries: 5,
      restartOnFailure: async () => true,
    };
    const shared = {
      retry,
      metadataMaxAge: 1000,
      allowAutoTopicCreation: true,
      maxInFlightRequests: 1,
    };
    const config: Every<Omit<kafkajs.KafkaConfig, 'logLevel' | 'logCreator'>> = {
      brokers: cluster.urls,
      ssl: false,
      sasl: undefined,
      clientId: 'a',
      connectionTimeout: 1000,
      authenticationTimeout: 1000,
      reauthenticationThreshold: 1000,
      requestTimeout: 30_000,
      enforceRequestTimeout: true,
      retry,
      socketFactory: undefined,
    };
    const kafka = cluster.kafka(untyped({ ...config, ...logTo(warnings) }));
    const producing: Every<kafkajs.ProducerConfig> = {
      ...shared,
      createPartitioner: () => () => 0,
      idempotent: true,
      transactionalId: 'a',
      transactionTimeout: 1000,
    };
    await using producer = kafka.producer(untyped(producing));
    await producer.connect();
    const message: Every<kafkajs.Message> & Every<kafkajs.KafkaMessage> = {
      key: 'a',
      value: 'b',
      partition: 0,
      headers: {},
      timestamp: String(cluster.clock.now()),
      attributes: 0,
      offset: '0',
      size: 1,
    };
    const sending = { acks: -1, timeout: 1000, compression: 0 };
    const record: Every<kafkajs.ProducerRecord> = { ...sending, topic, messages: [message] };
    const batch: Every<kafkajs.ProducerBatch> = {
      ...sending,
      topicMessages: [{ topic, messages }],
    };
    await producer.send(untyped(record));
    await producer.sendBatch(untyped(batch));
    const consuming: Every<kafkajs.ConsumerConfig> = {
      ...shared,
      groupId,
      partitionAssigners: undefined,
      sessionTimeout: 30_000,
      rebalanceTimeout: 60_000,
      heartbeatInterval: 3000,
      maxBytesPerPartition: 1e6,
      minBytes: 1,
      maxBytes: 1e7,
      maxWaitTimeInMs: 100,
      readUncommitted: true,
      rackId: 'a',
    };
    await using consumer = kafka.consumer(untyped(consuming));
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    const run: Every<kafkajs.ConsumerRunConfig> = {
      autoCommit: false,
      autoCommitInterval: 1,
      autoCommitThreshold: 1,
      eachBatchAutoResolve: false,
      partitionsConsumedConcurrently: 2,
      eachBatch: eachMessage,
      eachMessage,
    };
    await consumer.run(untyped(run));
    await using admin = kafka.admin(untyped({ retry }));
    await admin.connect();
    consumer.seek({ topic, ...(await admin.fetchTopicOffsets(topic))[0]! });
    const created: Every<kafkajs.ITopicConfig> = {
      topic: 'new',
      numPartitions: 1,
      replicationFactor: 1,
      replicaAssignment: [],
      configEntries: [],
    };
    await admin.createTopics({
      topics: [untyped(created)],
      validateOnly: false,
      waitForLeaders: true,
      timeout: 5000,
    });
    await admin.describeConfigs({ resources: [{ type: 2, name: topic }], includeSynonyms: false });
    await admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets: false });
    await admin.deleteTopics({ topics: ['new'], timeout: 5000 });
    expect(warnings).toEqual([]);
  }));

it("durations may be strings, acks may be 'all', and handlers may be synchronous", () =>
  withKafka(async (_, __, cluster) => {
    const retry = { initialRetryTime: '100ms', maxRetryTime: '1s' } as const;
    const kafka = cluster.kafka({
      connectionTimeout: '1s',
      requestTimeout: '1m',
      probeIntervalMs: '5s',
      authenticationTimeout: '5s',
      retry,
    });
    await using producer = kafka.producer({
      idempotent: true,
      lingerMs: '2s',
      deliveryTimeoutMs: '1m',
      bufferWaitMsMax: '5s',
      transactionTimeout: '1m',
      metadataMaxAge: '5m',
    });
    await producer.connect();
    const startMs = cluster.now;
    await producer.send({ topic, messages, acks: 'all', timeout: '5s' });
    expect(Math.floor((cluster.now - startMs) / 1000)).toBe(2);
    await using consumer = kafka.consumer({
      groupId,
      sessionTimeout: '1m',
      heartbeatInterval: '5s',
      rebalanceTimeout: '2m',
    });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    const values: unknown[] = [];
    await consumer.run({
      autoCommitInterval: '1s',
      eachMessage: ({ message }) => values.push(message.value),
    });
    await cluster.until(() => values.length === 1);
    expect(() => kafka.producer(untyped({ lingerMs: '2 sec' }))).toThrow("such as '30s'");
  }));

describe('an unknown key gets one warning', () => {
  const sasl = { mechanism: 'plain', username: 'ann', password: 'secret' } as const;

  it("in ssl and sasl, unless it is one of Node's TLS options", () => {
    const warnings: string[] = [];
    const create = (config: object) =>
      new Kafka({ brokers: ['unused.invalid'], ...logTo(warnings), ...config });
    create({ sasl, ssl: { ca: '', pfx: '', minVersion: 'TLSv1.3', checkServerIdentity: String } });
    expect(warnings).toEqual([]);
    create({ sasl: { ...sasl, pasword: 'secret' }, ssl: { serverName: 'secret' } });
    expect(warnings).toEqual([
      expect.stringMatching(/^sasl .*"pasword".*"password"/),
      expect.stringMatching(/^ssl .*"serverName".*"servername"/),
    ]);
    expect(String(warnings)).not.toContain('secret');
  });

  it('in connect and connectAny', async () => {
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    const createSocket = () => Promise.reject(new Error('No network.'));
    const options = { createSocket, sasl, requestTimeout: 1 };
    await expect(connect('unused.invalid', options)).rejects.toThrow('No network');
    const more = untyped({ ...options, ssl: { caFile: 'ca.pem' } });
    await expect(connectAny(['unused.invalid'], more)).rejects.toThrow('No network');
    expect(warn.mock.calls.flat()).toEqual([
      expect.stringContaining('"requestTimeoutMs"'),
      expect.stringContaining('"caFile"'),
    ]);
  });

  it('in the entries of commitOffsets', () =>
    withKafka(async (kafka, warnings) => {
      await using consumer = kafka.consumer({ groupId });
      await consumer.connect();
      await consumer.subscribe({ topic });
      await consumer.run({ eachMessage });
      const entry = { topic, partition: 0, offset: '0', high: '0', low: '0', metaData: 'a' };
      await consumer.commitOffsets([entry]);
      await consumer.commitOffsets([entry]);
      expect(warnings).toEqual([expect.stringMatching(/"metaData".*"metadata"/)]);
    }));
});

it('the one option that has no rule does not compile', { timeout: 120_000 }, () => {
  const directory = mkdtempSync(resolve('node_modules/.options-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const project = {
    extends: '../../tsconfig.json',
    compilerOptions: { noEmit: true, rootDir: '../..' },
    include: ['../../src/client/options', '../../src/resumable-stream'],
    files: ['added.mts'],
  };
  const added = `export {};
    declare module '../../src/client/types/consumer.ts' { interface RetryLater { added?: 1 } }`;
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(project));
  writeFileSync(join(directory, 'added.mts'), added);
  const tsc = ['node_modules/typescript/bin/tsc', '-p', directory];
  const { stdout } = spawnSync(process.execPath, tsc, { encoding: 'utf8' });
  expect(stdout.split('\n').filter((line) => line.includes('error TS'))).toEqual([
    expect.stringMatching(/options\/consumer\.ts.*'added'/),
  ]);
});
