/** Programs whose process is killed, whose broker stops or is slow, or that wait for seconds. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { EachBatchPayload } from 'kafkajs';
import type { Producer } from '../../../src/client/index.ts';
import { eventually } from '../../support/eventually.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';
import { begin } from './producers.cases.ts';
import type { CollectorArguments } from './collector.ts';
import { program } from './compare.ts';
import { gate, idle, payloads, RETRY, status, type Trial, until, untyped } from './trial.ts';

const WAIT_MS = 1000;

/** For a wait that only kafkajs has. If the other client had it too, the program would stall. */
const waitOf = (t: Trial): number => (t.name === 'kafkajs' ? WAIT_MS : 2 * WAIT_MS_MAX);

async function whileDown<Result>({ setup }: Trial, work: () => Promise<Result>): Promise<Result> {
  await setup.cluster.kill(1);
  try {
    return await work();
  } finally {
    await setup.cluster.restart(1);
  }
}

async function failedToReconnect(producer: Producer): Promise<void> {
  for await (const now of producer.status())
    if (now.kind === 'reconnecting' && now.attempt > 3) return;
}

export const OUTAGES = [
  program('is killed while it writes the rows that it has resolved', async (t) => {
    await t.fill(1000);
    const args: CollectorArguments = [t.name, t.topic, ...t.brokers];
    const child = fork(new URL('collector.ts', import.meta.url), args);
    try {
      await once(child, 'message', { signal: AbortSignal.timeout(WAIT_MS_MAX) });
    } finally {
      child.kill('SIGKILL');
    }
    const c = await t.consumer();
    let again = 0;
    await c.run({ eachMessage: async () => void (again += 1) });
    await idle(c);
    return { again };
  }),

  program("produces and consumes across its broker's restart", async (t) => {
    await t.fill(10, 2);
    const kafka = t.client({ retry: { ...RETRY, retries: 100 } });
    const c = t.own(
      kafka.consumer({
        groupId: t.groupId,
        maxWaitTimeInMs: 50,
        heartbeatInterval: 100,
        sessionTimeout: 5000,
        retry: { retries: 100 },
      }),
    );
    const [producer, handled] = [await t.producer({ retry: { retries: 100 } }), new Set<string>()];
    await c.subscribe({ topic: t.topic, fromBeginning: true });
    await c.run({
      eachMessage: async ({ partition, message }) =>
        void handled.add(await sleep(30, `${partition}/${message.offset}`)),
    });
    await until(() => handled.size >= 5);
    await t.setup.cluster.kill(1);
    await Promise.all([
      producer.send({ topic: t.topic, messages: [{ partition: 0, value: 'v' }] }),
      t.setup.cluster.restart(1),
    ]);
    await until(async () => (await t.committed()) === '11 10');
    return { handled: [...handled].sort() };
  }),

  program(
    'connects, sends and asks while its broker is down',
    async (t) => {
      await t.fill(0);
      const kafka = t.client({ retry: { ...RETRY, retries: 1 }, connectionTimeout: 5000 });
      const [producer, admin] = [
        t.own(kafka.producer({ retry: { retries: 1 } })),
        t.own(kafka.admin()),
      ];
      await eventually(() => Promise.all([producer.connect(), admin.connect()]));
      return whileDown(t, async () => ({
        connect: await status(() => t.own(kafka.admin()).connect()),
        send: await status(() => producer.send({ topic: t.topic, messages: [{ value: 'v' }] })),
        list: await status(() => admin.listTopics()),
      }));
    },
    {
      'The error of a failed `send`': {
        send: ['KafkaJSNonRetriableError', 'KafkaJSNumberOfRetriesExceeded'],
      },
    },
  ),

  program(
    'is in a batch while its broker is down for longer than the session',
    async (t) => {
      await t.fill(1);
      const [c, given, free] = [
        await t.consumer({ sessionTimeout: 3000 }),
        gate<EachBatchPayload>(),
        gate(),
      ];
      await c.run({ autoCommit: false, eachBatch: (p) => (given.open(p), free) });
      const p = await given;
      return whileDown(t, async () => {
        await (t.name === 'kafkajs' ? sleep(3200) : until(() => p.isStale()));
        return { isStale: p.isStale() };
      }).finally(free.open);
    },
    { 'No heartbeat succeeds for `sessionTimeout`': { isStale: [false, true] } },
  ),

  program(
    'commits a transaction while its broker restarts',
    async (t) => {
      const { producer, transaction } = await begin(t);
      const { commit } = await whileDown(t, async () => {
        const ended = status(() => transaction.commit());
        await (t.name === 'kafkajs' ? ended : failedToReconnect(untyped(producer)));
        return { commit: ended };
      });
      return { isCommitted: (await commit) === 'ok' };
    },
    { 'The coordinator fails during `commit` or `abort`': { isCommitted: [false, true] } },
  ),

  program('disconnects with an uncommitted offset while its broker is down', async (t) => {
    await t.fill(1);
    const [c, began, free] = [await t.consumer(), gate(), gate()];
    await c.run({ eachMessage: () => (began.open(), free) });
    await began;
    await whileDown(t, () => {
      const disconnected = c.disconnect();
      free.open();
      return disconnected;
    });
  }),

  program(
    'waits for minBytes',
    async (t) => {
      await t.fill(1);
      const c = await t.consumer({
        minBytes: 500,
        maxWaitTimeInMs: waitOf(t),
        rackId: 'a',
        maxInFlightRequests: 2,
      });
      const fetches = payloads<{ duration: number }>(c, 'FETCH');
      await c.run({ eachMessage: t.note });
      await t.handled(1);
      return { hasWaited: fetches[0]!.duration > 0.9 * waitOf(t) };
    },
    { '`minBytes`, `maxWaitTimeInMs` and `rackId`': { hasWaited: [true, false] } },
  ),

  program(
    'fails on one partition while another gets a record',
    async (t) => {
      await t.fill(0, 2);
      await t.send(1);
      // The backoff also applies to a join, so the coordinator has to be ready.
      await t.committed();
      const c = await t.consumer({
        retry: { initialRetryTime: waitOf(t), maxRetryTime: waitOf(t) },
      });
      const timesMs: number[] = [];
      await c.run({
        eachMessage: async () => {
          if (timesMs.push(performance.now()) > 1) return;
          await t.send(1, 1);
          throw new Error('busy');
        },
      });
      await until(() => timesMs.length >= (t.name === 'kafkajs' ? 3 : 2));
      return { hasWaited: timesMs[1]! - timesMs[0]! > 0.75 * waitOf(t) };
    },
    { 'Handler retries': { hasWaited: [true, false], committed: ['1 1', '0 1'] } },
  ),

  program(
    'continues after its transaction has timed out',
    async (t) => {
      const { producer, transaction } = await begin(t, { transactionTimeout: 50_000 });
      await t.setup.cluster.advance('2m');
      await until(async () => (await t.setup.admin.fetchTopicOffsets(t.topic))[0]!.high !== '0');
      await status(() => transaction.abort());
      return { next: await status(() => producer.transaction()) };
    },
    { 'After `transactionTimeout`': { next: ['KafkaJSNonRetriableError', 'ok'] } },
  ),

  program(
    'sends for longer than requestTimeout',
    async (t) => {
      await t.fill(0);
      const producer = t.own(
        t.client({ requestTimeout: 2000 }).producer({ retry: { retries: 0 } }),
      );
      const send = () =>
        producer.send({ topic: t.topic, messages: [{ value: 'v' }], timeout: 60_000 });
      // On a slow machine, the requests before the first write can time out too.
      await eventually(() => producer.connect().then(send));
      const timeouts = payloads(producer, 'REQUEST_TIMEOUT');
      t.setup.cluster.slowDisk(1, 5000);
      const sent = await status(send);
      t.setup.cluster.slowDisk(1, 0);
      return { sent, timeouts: timeouts.length };
    },
    {
      '`requestTimeout` in a `send`': {
        sent: ['KafkaJSNumberOfRetriesExceeded', 'ok'],
        timeouts: [1, 0],
      },
    },
  ),
];
