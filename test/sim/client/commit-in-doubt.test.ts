// Goal: the exactly-once programs of the guides keep their counts, whenever all brokers die, and
// go on soon after an instance has crashed.
// Method: runs the programs from the pages against simulated brokers, which lose power before or
// after one request of a transaction, and return after the delivery timeout.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { describe, expect, it } from 'vitest';
import type { Kafka } from '../../../src/client/kafka.ts';
import { ROOT } from '../../support/built-command.ts';
import { codeBlocks } from '../../support/code-blocks.ts';
import { committedOffset } from '../../support/group-member.ts';
import { pause } from '../../support/sim-broker.ts';
import { clientIn } from '../../support/sim-clients.ts';
import {
  anyBroker,
  IN,
  lostAnswer,
  offsetOf,
  producerOf,
  restart,
  until,
  withTopics,
  type TransactionWorld,
} from '../../support/transaction-clients.ts';

const RECORDS = 4;
const OUTAGE_MS = 180_000;

function guide(page: string, name: string): (kafka: Kafka, instance?: string) => Promise<void> {
  const blocks = codeBlocks(readFileSync(join(ROOT, page), 'utf8'));
  const { code } = blocks.find((block) => block.code.startsWith(`// ${name}`))!;
  const body = code.replaceAll(/^(?:import|const kafka =).*$/gm, '');
  const run = compileFunction(`return (async () => {${body}})();`, ['kafka', 'crypto']);
  // A random ID would pick a random coordinator, and the seed would not repeat the run.
  return (kafka, instance = 'a') => run(kafka, { randomUUID: () => instance }) as Promise<void>;
}

async function copyEachMessage(kafka: Kafka): Promise<void> {
  const producer = await producerOf(kafka, { retry: { retries: 5 } });
  const consumer = kafka.consumer({ groupId: 'copy' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['from'], fromBeginning: true });
  await consumer.run({
    eachMessage: ({ topic, partition, message }) =>
      producer.transaction(async ({ send, sendOffsets }) => {
        await send({ topic: 'to', messages: [{ value: message.value }] });
        await sendOffsets(offsetOf('copy', { topic, partition }, Number(message.offset) + 1));
      }),
  });
}

const lengthOf = (values: unknown[]): unknown => values.length;
const GUIDES = [
  {
    group: 'invoices',
    from: 'sales',
    to: 'invoices',
    run: guide('docs/guides/transactions.md', 'invoices.mjs'),
    countOf: lengthOf,
  },
  {
    group: 'count',
    from: 'views',
    to: 'views-per-minute',
    run: guide('docs/guides/state.md', 'count.mjs'),
    countOf: (values: unknown[]) => values.at(-1),
  },
];
const PROGRAMS = [
  ...GUIDES,
  { group: 'copy', from: 'from', to: 'to', run: copyEachMessage, countOf: lengthOf },
];
const STEPS = ['produce', 'commit-offsets', 'end'].flatMap((kind) => [
  ['before', kind],
  ['after', kind],
]);

async function outageAt(world: TransactionWorld, when: string, kind: string): Promise<void> {
  const { cluster, simulation } = world;
  let isDown = false;
  world.interceptor = async (request, pass) => {
    const isInTransaction = kind === 'end' || ('transaction' in request && request.transaction);
    if (request.kind !== kind || !isInTransaction) return pass();
    world.interceptor = undefined;
    if (when === 'after') await pass();
    for (const id of cluster.ids) cluster.kill(id, 'power');
    isDown = true;
    return new Promise(() => undefined);
  };
  await until(world, () => isDown);
  await pause(simulation, OUTAGE_MS);
  await Promise.all(cluster.ids.map((id) => restart(world, id)));
}

describe.each(PROGRAMS)('the program of group $group', ({ group, from, to, run, countOf }) => {
  it.each(STEPS)('counts each record once if all brokers die %s its %s request', (when, kind) =>
    withTopics(
      async (world) => {
        for (const name of [from, to]) {
          await anyBroker(world).createTopic({ name, partitionCount: 1, replicationFactor: 3 });
        }
        const record = { key: 'home', value: 1, timestamp: '1000' };
        await world.kafka.topic(from).send(Array.from({ length: RECORDS }, () => record));
        const outage = outageAt(world, when, kind);
        let failure: unknown;
        run(clientIn(world, { host: 'program' })).catch((error: unknown) => (failure = error));
        await outage;
        await pause(world.simulation, 60_000);
        const values = [];
        const written = clientIn(world, { host: 'reader' }).topic(to).read({ until: 'now' });
        for await (const { value } of written) values.push(value);
        expect([failure, countOf(values)]).toEqual([undefined, RECORDS]);
        expect(await committedOffset(anyBroker(world), group, from)).toBe(RECORDS);
      },
      { settings: { 'log.retention.ms': -1 } },
    ),
  );
});

describe.each(GUIDES)('the program of group $group', ({ group, from, to, run, countOf }) => {
  it.each(['commit-offsets', 'end'])(
    'goes on within 13 seconds if an instance crashes before its %s request and gets a new name',
    (kind) =>
      withTopics(
        async (world) => {
          const { simulation, kafka } = world;
          for (const name of [from, to]) {
            await anyBroker(world).createTopic({ name, partitionCount: 2, replicationFactor: 3 });
          }
          const start = (host: string) => void run(clientIn(world, { host }), host);
          start('a');
          start('b');
          await pause(simulation, 20_000);
          const values: unknown[] = [];
          void (async () => {
            for await (const { value } of kafka.topic(to).read()) values.push(value);
          })().catch(() => undefined);

          let crashedAtMs: number | undefined;
          let commits = 0;
          world.interceptor = (request, pass) => {
            const claim = 'transaction' in request ? request.transaction : request;
            const id = claim && 'transactionalId' in claim ? claim.transactionalId : undefined;
            if (crashedAtMs !== undefined && request.kind === 'end') commits += 1;
            if (crashedAtMs !== undefined || request.kind !== kind || !id) return pass();
            crashedAtMs = simulation.now;
            simulation.killNode(id.slice(`${group}-`.length));
            start('c');
            return new Promise(() => undefined);
          };
          const record = { key: 'home', value: 1, timestamp: '1000' };
          await kafka.topic(from).send(Array.from({ length: 100 }, () => record));
          await until(world, () => countOf(values) === 100);
          expect(simulation.now - crashedAtMs!).toBeLessThan(13_000);
          await pause(simulation, 30_000);
          expect([countOf(values), commits]).toEqual([100, 1]);
        },
        { settings: { 'log.retention.ms': -1 } },
      ),
  );
});

it.each(['fenced', 'disconnected'])(
  "a member resumes from the group's offsets if its producer is %s before it learns the outcome",
  (how) =>
    withTopics(
      async (world) => {
        const { kafka } = world;
        await kafka.topic(IN.topic).send([{ value: 0 }, { value: 1 }]);
        const producer = await producerOf(kafka);
        let isCommitted = false;
        world.interceptor = async (request, pass) => {
          if (request.kind !== 'end') return pass();
          await pass();
          isCommitted = true;
          throw lostAnswer();
        };
        const delivered: string[] = [];
        const consumer = kafka.topic(IN.topic).consumer({ groupId: 'copy', fromBeginning: true });
        await consumer.run(async ({ offset }) => {
          if (delivered.push(offset) > 1) return;
          await producer
            .transaction(({ sendOffsets }) => sendOffsets(offsetOf('copy', IN, 1)))
            .catch(() => Promise.reject(new Error('The application retries every error.')));
        });
        await until(world, () => isCommitted);
        if (how === 'disconnected') await producer.disconnect();
        else await (await producerOf(kafka)).transaction(() => undefined);
        await until(world, () => delivered.length > 1);
        expect(delivered).toEqual(['0', '1']);
      },
      { brokers: 1 },
    ),
);

it.each([1000, 150_000])(
  'a consumer that is stopped %i ms into an outage does not wait for its end',
  (afterMs) =>
    withTopics(
      async (world) => {
        const { kafka, simulation } = world;
        await kafka.topic(IN.topic).send({ value: 0 });
        const producer = await producerOf(kafka);
        let isDown = false;
        world.interceptor = async (request, pass) => {
          if (request.kind !== 'end') return pass();
          world.interceptor = undefined;
          await pass();
          world.cluster.kill(1, 'power');
          isDown = true;
          return new Promise(() => undefined);
        };
        const delivered: string[] = [];
        const handler = ({ offset }: { offset: string }) => {
          delivered.push(offset);
          const next = offsetOf('copy', IN, Number(offset) + 1);
          return producer.transaction(({ sendOffsets }) => sendOffsets(next));
        };
        const consumer = kafka.topic(IN.topic).consumer({ groupId: 'copy', fromBeginning: true });
        await consumer.run(handler);
        await until(world, () => isDown);
        await pause(simulation, afterMs);
        const stopped = consumer.stop().then(() => 'stopped');
        expect(await Promise.race([stopped, pause(simulation, OUTAGE_MS)])).toBe('stopped');
        await restart(world, 1);
        await kafka.topic(IN.topic).send({ value: 1 });
        await consumer.run(handler);
        await until(world, () => delivered.length > 1);
        expect(delivered).toEqual(['0', '1']);
      },
      { brokers: 1 },
    ),
);
