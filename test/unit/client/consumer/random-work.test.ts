// Consumers that use the `concurrency` option are started, disconnected and killed at random. The
// tests check that no record is lost, that records with the same key are processed in order, and
// that no offset commit marks an unfinished record as finished.
import { afterEach, describe, expect, it } from 'vitest';
import { isRetryHeader } from '../../../../src/client/consumer/retries/retry-headers.ts';
import type { Consumer, ConsumerRunConfig } from '../../../../src/client/types.ts';
import type { GroupRequest } from '../../../../src/api/group/requests.ts';
import type { SimRandom } from '../../../../src/sim/sim-random.ts';
import { iterateRecords } from '../../../../src/record/iterate-records.ts';
import { callsFinished } from '../../../support/commit-notes.ts';
import { ConsumerWorld, GROUP } from './consumer-world.ts';

const PARTITIONS = 3;
const KEYS = 8;
const STEPS = 50;
const [FIRST, LAST] = (process.env['WORK_SEEDS'] ?? '1..4').split('..').map(Number);

let world: ConsumerWorld;
afterEach(() => world.close());

/** Tracks the combined progress of all workers. Records are identified by partition and offset. */
class Work {
  readonly finished = new Set<string>();
  readonly faults: string[] = [];
  /** The records of each key, in order. */
  readonly keys = new Map<string, string[]>();
  private readonly keyOf = new Map<string, string | null>();
  private readonly random: SimRandom;
  isCalm = false;

  constructor(random: SimRandom) {
    this.random = random;
  }

  get records(): string[] {
    return [...this.keys.values()].flat();
  }

  produce(partition: number): void {
    const { random } = this;
    const log = world.broker.topics.get('t')![partition]!;
    const keys = Array.from({ length: random.integer(1, 8) }, () => {
      const key = random.integer(0, KEYS);
      return key === KEYS ? null : `k${key}`;
    });
    for (const [i, key] of keys.entries()) {
      const record = `${partition}/${log.end + i}`;
      this.keyOf.set(record, key);
      // Records without a key have no ordering constraint.
      const partitionQueue = key === null ? record : `${partition}/${key}`;
      this.keys.set(partitionQueue, [...(this.keys.get(partitionQueue) ?? []), record]);
    }
    world.broker.produceKeys('t', keys, partition);
  }

  run(retryLater?: ConsumerRunConfig['retryLater']): ConsumerRunConfig {
    return {
      concurrency: 5,
      ...(retryLater && { retryLater }),
      eachMessage: async ({ partition, message, attempt }) => {
        const { random } = this;
        const record = `${partition}/${message.offset}`;
        const partitionQueue =
          message.key === null ? record : `${partition}/${String(message.key)}`;
        const before = this.keys
          .get(partitionQueue)!
          .slice(0, this.keys.get(partitionQueue)!.indexOf(record));
        const open = before.filter((one) => !this.finished.has(one));
        // Check the order per key only if `retryLater` is off. With that option, later records are
        // allowed to overtake a record that is waiting for a retry.
        if (!retryLater && open.length > 0) this.faults.push(`${record} before ${open.join()}`);
        const ms = random.integer(0, 9) === 0 ? random.integer(500, 3000) : random.integer(1, 50);
        await new Promise<void>((done) => world.sim.after(ms, done));
        if (!this.isCalm && attempt < 3 && random.integer(0, 9) === 0) throw new Error('declined');
        this.finished.add(record);
      },
    };
  }

  /**
   * Checks that an offset commit skips no work. Each record that the commit covers must have been
   * either processed or written to a retry topic.
   */
  check(request: GroupRequest): void {
    if (request.kind !== 'commit-offsets') return;
    const waiting = handedOver();
    for (const { topic, partition, offset, metadata } of request.offsets) {
      if (topic !== 't') continue;
      const isFinished = callsFinished(offset, metadata);
      for (let at = 0; at < world.broker.topics.get('t')![partition]!.end; at += 1) {
        const record = `${partition}/${at}`;
        if (!isFinished(at, this.keyOf.get(record)!)) continue;
        if (this.finished.has(record) || waiting.has(record)) continue;
        this.faults.push(`${record} is committed by ${offset} "${metadata}"`);
      }
    }
  }
}

function handedOver(): Set<string> {
  const found = new Set<string>();
  for (const [name, partitions] of world.broker.topics) {
    if (!name.startsWith(`${GROUP}.`)) continue;
    for (const record of partitions.flatMap(({ batches }) =>
      batches.flatMap((one) => [...iterateRecords(one)]),
    )) {
      const facts = record.headers.filter(({ key }) => isRetryHeader(key));
      const text = (header: string): string =>
        String(Buffer.from(facts.find(({ key }) => key === `flotilla.${header}`)!.value!));
      found.add(`${text('partition')}/${text('offset')}`);
    }
  }
  return found;
}

describe.each<[string, ConsumerRunConfig['retryLater']]>([
  ['in place', undefined],
  ['through retry topics', { delays: ['1s', '3s'] }],
])('workers that retry failed records %s', (_, retryLater) => {
  for (let seed = FIRST!; seed <= LAST!; seed += 1) {
    it(`lose no records and keep the order of each key when workers die (seed ${seed})`, async () => {
      world = await ConsumerWorld.start();
      const { broker, sim } = world;
      const random = sim.random(`work-${seed}`);
      const chance = (percent: number): boolean => random.integer(0, 99) < percent;
      const work = new Work(random);
      broker.addTopic('t', PARTITIONS);
      broker.intercept = (request) => work.check(request);
      const start = async (): Promise<Consumer> => {
        const consumer = world.consumer({
          groupId: GROUP,
          groupProtocol: seed % 2 === 0 ? 'consumer' : 'classic',
          sessionTimeout: 6000,
          rebalanceTimeout: 10_000,
          retry: { retries: 20, initialRetryTime: 50, maxRetryTime: 500 },
        });
        await consumer.connect();
        await consumer.subscribe({ topics: ['t'], fromBeginning: true });
        void consumer.run(work.run(retryLater));
        return consumer;
      };
      const workers = [await sim.run(start()), await sim.run(start())];
      for (let step = 0; step < STEPS; step += 1) {
        work.produce(random.integer(0, PARTITIONS - 1));
        if (chance(10)) world.cut();
        if (chance(5)) broker.failOver();
        if (chance(8)) world.kill(workers.shift()!);
        if (chance(5) && workers.length > 1) await sim.run(workers.shift()!.disconnect());
        while (workers.length < 2) workers.push(await sim.run(start()));
        await sim.runFor(random.integer(1, 1500));
      }
      work.isCalm = true;
      await world.until(() => work.records.every((one) => work.finished.has(one)), 200_000);
      const isCommitted = (): boolean =>
        broker.topics
          .get('t')!
          .every(({ end }, p) => end === (broker.committed(GROUP, 't', p) ?? 0));
      await world.until(isCommitted, 60_000);
      expect(work.faults).toEqual([]);
    });
  }
});
