// Goal: a program still works after weeks without a record. Method: the programs of the guides run on
// a simulated broker, whose clock jumps. A step of six hours lets every timer fire long before
// anything expires, and a single jump is a machine that slept.
import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import { expect, it } from 'vitest';
import type { KafkaConfig } from '../../../src/client/types.ts';
import { simulate } from '../../../src/testing/index.ts';
import type { SimulatedCluster } from '../../../src/testing/simulated-cluster.ts';
import { codeBlocks } from '../../support/code-blocks.ts';

/** The page, the program, the topic that it reads, and the one that it writes. */
const PROGRAMS = [
  ['guides/browsers', 'news.mjs', 'news'],
  ['guides/consume', 'kitchen.mjs', 'meals'],
  ['guides/frameworks', 'lib/kitchen.js', 'orders'],
  ['guides/queues', 'mails.mjs', 'mails'],
  ['reference/queues', 'webhooks.mjs', 'webhooks'],
  ['guides/retries', 'payments.mjs', 'charges'],
  ['guides/state', 'count.mjs', 'views', 'views-per-minute'],
  ['guides/transactions', 'invoices.mjs', 'sales', 'invoices'],
] as const;

async function passDays(cluster: SimulatedCluster, days: number, stepHours = 6): Promise<void> {
  for (let hours = 0; hours < days * 24; hours += stepHours) {
    await cluster.advance(`${stepHours}h`);
    await cluster.sleep('2s');
  }
  await cluster.sleep('30s');
}

/** Runs the program with the simulator's client in place of its imports. */
function start(cluster: SimulatedCluster, page: string, name: string, lines: string[]): void {
  const text = readFileSync(new URL(`../../../docs/${page}.md`, import.meta.url), 'utf8');
  const { code } = codeBlocks(text).find((block) => block.code.startsWith(`// ${name}\n`))!;
  const log = (...words: unknown[]) => lines.push(words.join(' '));
  const scope = {
    Kafka: function Kafka(config: KafkaConfig) {
      return cluster.kafka({ ...config, brokers: [...cluster.urls] });
    },
    kafka: cluster.kafka(),
    sleep: (ms: number) => cluster.sleep(ms),
    console: { log },
    crypto: { randomUUID: () => 'a' },
    process: { on: () => undefined, argv: [], env: {} },
    globalThis: {},
    document: { createElement: () => ({}), querySelector: () => ({ append: log }) },
  };
  const body = code.replaceAll(/^import .*/gm, '').replace('Array(5000)', 'Array(1)');
  const run = compileFunction(`return (async () => {${body}})()`, Object.keys(scope));
  void (run(...Object.values(scope)) as Promise<void>).catch((error: Error) =>
    log('failed:', error),
  );
}

it.each([6, 40 * 24])(
  "the guides' programs handle a record after 40 quiet days, in steps of %i hours",
  (stepHours) => {
    const topics = Object.fromEntries(
      PROGRAMS.flatMap((one) => one.slice(2)).map((name) => [name, 1]),
    );
    return simulate({ brokers: 1, seed: 1, topics }, async (cluster) => {
      const kafka = cluster.kafka();
      const outputs = PROGRAMS.map(([page, name, , output]) => {
        const lines: string[] = [];
        start(cluster, page, name, lines);
        void (async () => {
          if (output) for await (const { value } of kafka.read(output)) lines.push(String(value));
        })().catch(() => undefined);
        return lines;
      });
      const round = async () => {
        for (const lines of outputs) lines.length = 0;
        const message = { key: 'ann', value: { to: 'ann@example.org' } };
        for (const [, , input] of PROGRAMS) await kafka.topic(input).send(message);
        await cluster.sleep('20s');
        return outputs.map((lines) => lines.map((line) => line.replaceAll(/\d+/g, 'N')));
      };
      await cluster.sleep('20s');
      const before = await round();
      expect(before.map(({ length }) => length)).toEqual([1, 1, 1, 1, 1, 2, 1, 1]);
      await passDays(cluster, 40, stepHours);
      expect(await round()).toEqual(before);
    });
  },
);

it.each([6, 40 * 24])(
  'the calls of the NestJS and React guides work after 40 quiet days, in steps of %i hours',
  (stepHours) =>
    simulate({ brokers: 1, seed: 1, topics: { orders: 1, replies: 1 } }, async (cluster) => {
      // NestJS's transport has one consumer, and one producer for its replies.
      const service = cluster.kafka();
      const [consumer, producer] = [service.consumer({ groupId: 'billing' }), service.producer()];
      await Promise.all([consumer.connect(), producer.connect()]);
      await consumer.subscribe({ topics: ['orders'] });
      await consumer.run({
        eachMessage: async ({ message: { key, value } }) =>
          void (await producer.send({ topic: 'replies', messages: [{ key, value }] })),
      });
      const page = cluster.kafka({ retry: { retries: Infinity } });
      const table = page.table('replies');
      const shown = { keys: '', status: '' };
      void (async () => {
        for await (const _ of table.changes()) shown.keys = [...table.keys()].join(' ');
      })().catch((error: Error) => (shown.keys = error.message));
      void (async () => {
        for await (const { kind } of page.status()) shown.status = kind;
      })();
      const order = async (key: string) => {
        await cluster.kafka().topic('orders').send({ key, value: 1 });
        await cluster.sleep('20s');
        return shown;
      };
      await cluster.sleep('20s');
      expect(await order('a')).toEqual({ keys: 'a', status: 'connected' });
      await passDays(cluster, 40, stepHours);
      expect(await order('b')).toEqual({ keys: 'a b', status: 'connected' });
    }),
);

async function producerIn(cluster: SimulatedCluster) {
  const producer = cluster.kafka().producer({ transactionalId: 'billing' });
  await producer.connect();
  const bill = () => producer.transaction((one) => one.send(BILL));
  await bill();
  return { producer, bill };
}

const BILL = { topic: 'bills', messages: [{ value: '1' }] };
const BILLING = { brokers: 1, seed: 1, topics: { bills: 1 } };

// `advance` jumps twice, so the renewal that the first jump starts is in flight at the second.
it.each([1, 2, 3])(
  'an idle producer keeps its transactional id, and the one that it replaced stays fenced (seed %i)',
  (seed) =>
    simulate({ ...BILLING, seed }, async (cluster) => {
      const [replaced, owner] = [await producerIn(cluster), await producerIn(cluster)];
      await passDays(cluster, 8);
      await expect(replaced.bill()).rejects.toMatchObject({ type: 'PRODUCER_FENCED' });
      await expect(replaced.bill()).rejects.toMatchObject({ type: 'PRODUCER_FENCED' });
      await owner.bill();
    }),
);

it('a health check that calls connect() does not postpone the renewal', () =>
  simulate(BILLING, async (cluster) => {
    const [replaced, owner] = [await producerIn(cluster), await producerIn(cluster)];
    for (let minutes = 0; minutes < 8 * 24 * 60; minutes += 55) {
      await cluster.advance('55m');
      await Promise.allSettled([replaced.producer.connect(), owner.producer.connect()]);
    }
    await expect(replaced.bill()).rejects.toMatchObject({ type: 'PRODUCER_FENCED' });
    await owner.bill();
  }));

it('a renewal disturbs neither an open transaction nor one that begins during it', () =>
  simulate(BILLING, async (cluster) => {
    const { producer, bill } = await producerIn(cluster);
    await producer.transaction(async (transaction) => {
      await passDays(cluster, 1);
      await transaction.send(BILL);
    });
    await cluster.advance('1h');
    expect(await bill()).toHaveLength(1);
  }));

it("the browser guide's page survives a trim that passes an open transaction", () =>
  simulate({ brokers: 1, topics: { news: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    const [producer, admin] = [kafka.producer({ transactionalId: 'other' }), kafka.admin()];
    await Promise.all([producer.connect(), admin.connect()]);
    const trim = (offset: string) =>
      admin.deleteTopicRecords({ topic: 'news', partitions: [{ partition: 0, offset }] });
    await kafka.topic('news').send([{ value: 0 }, { value: 1 }]);
    await trim('1');
    const transaction = await producer.transaction();
    await kafka.topic('news').send([{ value: 2 }, { value: 3 }], { transaction });
    const lines: string[] = [];
    start(cluster, 'guides/browsers', 'news.mjs', lines);
    await cluster.sleep('10s');
    await trim('3');
    await transaction.commit();
    await cluster.sleep('10s');
    expect(lines).toEqual(['[object Object]', '[object Object]']);
  }));
