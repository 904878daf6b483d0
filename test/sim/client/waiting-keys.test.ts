// Goal: with `concurrency`, a key that fails or is slow delays only itself and keeps its order, also
// across restarts. Method: typed consumers against a simulated broker.
import { expect, onTestFinished, test, vi } from 'vitest';
import { commitSeek } from '../../../src/cli/group/reset-offsets.ts';
import { MessageCursor } from '../../../src/client/consumer/message-cursor.ts';
import { RecordWorker } from '../../../src/client/consumer/record-worker.ts';
import type { TopicConsumerOptions } from '../../../src/client/index.ts';
import type { ClientStatus } from '../../../src/client/types.ts';
import { encodeCommitNote, keyHashOf } from '../../../src/model/commit-note.ts';
import type { SeekStep } from '../../../src/api/group/seek-plan.ts';
import { FeedWorld, TOPIC } from '../../support/feed-world.ts';
import { keyedBatchOf } from '../../support/sim-broker.ts';

type Key = string | null;

const PLACE = { topic: TOPIC, partition: 0 };
const CREDIT_BYTES = 32 * 1024;
const range = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const customers = (count: number, keys: number): string[] =>
  range(count).map((at) => `c${at % keys}`);

class Service {
  readonly world: FeedWorld;
  /** The key at each offset. */
  readonly log: Key[] = [];
  readonly calls: number[] = [];
  readonly handled: number[] = [];
  readonly warnings: string[] = [];
  isDown: (key: Key) => boolean = () => false;
  takesMs: (key: Key) => number = () => 0;

  constructor(world: FeedWorld) {
    this.world = world;
  }

  async write(keys: readonly Key[], valueBytes = 20): Promise<void> {
    const value = JSON.stringify('x'.repeat(valueBytes));
    for (let at = 0; at < keys.length; at += 50) {
      const batch = keys.slice(at, at + 50).map((key): [Key, string] => [key, value]);
      const records = keyedBatchOf(...batch);
      await this.world.cluster.broker(1).produce({ ...PLACE, acks: -1, timeoutMs: 5000, records });
    }
    this.log.push(...keys);
  }

  async start(options: Partial<TopicConsumerOptions> = {}) {
    const consumer = this.world
      .kafka({ warnings: this.warnings })
      .topic(TOPIC)
      .consumer({
        groupId: 'g',
        concurrency: 10,
        maxBytesPerPartition: CREDIT_BYTES,
        retry: { retries: 5, maxRetryTime: 30_000 },
        ...options,
      });
    await consumer.run(async ({ offset }) => {
      const key = this.log[Number(offset)]!;
      this.calls.push(Number(offset));
      if (this.takesMs(key) > 0) await this.world.pause(this.takesMs(key));
      if (this.isDown(key)) throw new Error('The endpoint is down.');
      this.handled.push(Number(offset));
    });
    return consumer;
  }

  get healthy(): number {
    return this.log.filter((key) => !this.isDown(key)).length;
  }

  async expectHandled(count: number, withinMs: number): Promise<void> {
    for (let ms = 0; ms < withinMs && this.handled.length < count; ms += 50) {
      await this.world.pause(50);
    }
    expect(this.handled).toHaveLength(count);
  }

  /** Ends the failures. Each of `offsets` must then have been handled once, in its key's order. */
  async expectRecovery(offsets = range(this.log.length)): Promise<void> {
    this.isDown = () => false;
    this.takesMs = () => 0;
    await this.expectHandled(offsets.length, 120_000);
    const byKey = (list: number[]) => Map.groupBy(list, (offset) => this.log[offset] ?? offset);
    expect(byKey(this.handled)).toEqual(byKey(offsets));
    await this.world.pause(2000);
    expect(await this.committed()).toMatchObject({ offset: this.log.length, metadata: '' });
  }

  async committed() {
    const request = { kind: 'fetch-offsets', groupId: 'g', partitions: [PLACE] } as const;
    return (await this.world.cluster.broker(1).group<'fetch-offsets'>(request)).offsets[0]!;
  }
}

function withService(script: (service: Service) => Promise<void>): Promise<void> {
  const options = { brokers: 1, partitions: 1, settings: { 'default.replication.factor': 1 } };
  return FeedWorld.run(options, (world) => script(new Service(world)));
}

/** Returns a function that tells how many records were decoded since its last call. */
function countDecoded(): () => number {
  const next = vi.spyOn(MessageCursor.prototype, 'next');
  onTestFinished(() => next.mockRestore());
  return () => {
    const { length } = next.mock.calls;
    next.mockClear();
    return length;
  };
}

test.each(['classic', 'consumer'] as const)(
  'failing keys delay no others, and a restart neither repeats nor reads their backlog (%s)',
  (groupProtocol) =>
    withService(async (service) => {
      const decoded = countDecoded();
      await service.write(customers(6000, 60));
      // Twice as many as there are slots.
      service.isDown = (key) => Number(key!.slice(1)) % 3 === 0;
      const first = await service.start({ groupProtocol });
      await service.expectHandled(4000, 2000);
      await first.stop();
      expect((await service.committed()).offset ?? 0).toBe(0);
      await service.write(customers(60, 60));
      decoded();
      await service.start({ groupProtocol });
      await service.expectHandled(4040, 1000);
      await service.world.pause(20_000);
      expect(decoded()).toBeLessThan(500);
      await service.expectRecovery();
    }),
);

test('keys that recover together share their reads of the log', () =>
  withService(async (service) => {
    await service.write(customers(6000, 120));
    service.isDown = (key) => Number(key!.slice(1)) % 6 !== 0;
    const first = await service.start();
    await service.expectHandled(1000, 2000);
    await first.stop();
    const decoded = countDecoded();
    service.isDown = () => false;
    await service.start({ maxBytesPerPartition: 2 ** 20 });
    await service.expectRecovery();
    expect(decoded()).toBeLessThan(4 * 6000);
  }));

test('a slow key delays no others, and catches up through the key filter', () =>
  withService(async (service) => {
    await service.write(customers(4000, 10));
    service.takesMs = (key) => (key === 'c0' ? 1000 : 0);
    await service.start();
    await service.world.pause(900);
    expect(service.handled).toHaveLength(3600);
    const decoded = countDecoded();
    await service.expectRecovery();
    expect(decoded()).toBeLessThan(1000);
  }));

test('memory does not grow with the backlog, even if the failing records are large', () =>
  withService(async (service) => {
    const attach = vi.spyOn(RecordWorker.prototype, 'attach');
    onTestFinished(() => attach.mockRestore());
    for (const key of customers(240, 80)) await service.write([key], 10_000);
    service.isDown = (key) => Number(key!.slice(1)) % 2 === 0;
    await service.start();
    await service.expectHandled(120, 2000);
    await service.world.pause(20_000);
    const worker = attach.mock.contexts.at(-1) as RecordWorker;
    expect(worker.heldBytes).toBeLessThan(8 * CREDIT_BYTES);
    await service.expectRecovery();
  }));

test.each(['fail', 'succeed'])(
  'many waiting keys do not load their large records at once, if slow calls %s',
  (outcome) =>
    withService(async (service) => {
      const attach = vi.spyOn(RecordWorker.prototype, 'attach');
      onTestFinished(() => attach.mockRestore());
      for (const key of customers(360, 120)) await service.write([key], 10_000);
      service.isDown = (key) => Number(key!.slice(1)) % 4 !== 0;
      const first = await service.start();
      await service.expectHandled(90, 2000);
      await first.stop();
      if (outcome === 'succeed') service.isDown = () => false;
      service.takesMs = () => 500;
      service.calls.length = 0;
      await service.start();
      let peakBytes = 0;
      for (let ms = 0; ms < 30_000; ms += 250) {
        await service.world.pause(250);
        peakBytes = Math.max(peakBytes, (attach.mock.contexts.at(-1) as RecordWorker).heldBytes);
      }
      expect(peakBytes).toBeLessThan(20 * CREDIT_BYTES);
      expect(new Set(service.calls.map((offset) => service.log[offset])).size).toBe(90);
      await service.expectRecovery();
    }),
);

test('retries that hang leave half of the handlers to the other keys', () =>
  withService(async (service) => {
    service.isDown = (key) => key !== 'ok';
    await service.write(customers(30, 30).flatMap((key) => [key, 'ok']));
    await service.start();
    await service.expectHandled(30, 2000);
    service.takesMs = (key) => (key === 'ok' ? 0 : 30_000);
    await service.world.pause(10_000);
    await service.write(['ok']);
    await service.expectHandled(31, 100);
    await service.expectRecovery();
  }));

test('retries that hang and keys that catch up together leave handlers to the other keys', () =>
  withService(async (service) => {
    service.isDown = (key) => key !== 'ok';
    await service.write(customers(2400, 16).flatMap((key) => [key, 'ok']));
    await service.start();
    await service.expectHandled(2400, 2000);
    // Five keys hang, and the others catch up.
    service.isDown = (key) => Number(key!.slice(1)) < 5;
    service.takesMs = (key) => (key === 'ok' || service.isDown(key) ? 0 : 2000);
    await service.world.pause(20_000);
    service.takesMs = (key) => (key === 'ok' ? 0 : service.isDown(key) ? 60_000 : 2000);
    await service.world.pause(30_000);
    await service.write(['ok']);
    await service.world.pause(5000);
    expect(service.handled).toContain(4800);
    await service.expectRecovery();
  }));

test('failing records without a key are the only ones that a restart delivers again', () =>
  withService(async (service) => {
    await service.write(range(5000).map((at) => (at % 1200 === 7 ? null : `c${at % 7}`)));
    service.isDown = (key) => key === null;
    const first = await service.start();
    await service.expectHandled(service.healthy, 2000);
    await first.stop();
    await service.start();
    await service.expectRecovery();
  }));

test('during an outage, few records are tried, and all are handled after it', () =>
  withService(async (service) => {
    await service.write(customers(2000, 2000));
    service.isDown = () => true;
    await service.start();
    await service.world.pause(120_000);
    expect(new Set(service.calls).size).toBeLessThan(100);
    service.calls.length = 0;
    await service.world.pause(60_000);
    expect(service.calls.length).toBeLessThan(200);
    await service.expectRecovery();
  }));

test('with deadLetters, an outage tries no more records than there are slots', () =>
  withService(async (service) => {
    await service.write(customers(200, 200));
    service.isDown = () => true;
    await service.start({ deadLetters: true });
    await service.world.pause(5000);
    expect(new Set(service.calls).size).toBe(10);
    await service.expectRecovery();
  }));

test('with deadLetters, records that succeed do not let an outage reach more records', () =>
  withService(async (service) => {
    await service.write(customers(200, 200));
    service.isDown = (key) => Number(key!.slice(1)) % 5 !== 0;
    await service.start({ deadLetters: true });
    await service.world.pause(5000);
    expect(new Set(service.calls).size - service.handled.length).toBe(10);
    await service.expectRecovery();
  }));

test('with deadLetters, the waiting keys of a commit need slots too', () =>
  withService(async (service) => {
    await service.write(customers(600, 60));
    service.isDown = (key) => Number(key!.slice(1)) % 3 !== 0;
    const first = await service.start();
    await service.expectHandled(200, 2000);
    await first.stop();
    service.calls.length = 0;
    await service.start({ deadLetters: true });
    await service.world.pause(5000);
    expect(new Set(service.calls).size).toBe(10);
    await service.expectRecovery();
  }));

test('if more keys wait than a commit can name, the consumer stops reading and says so', () =>
  withService(async (service) => {
    const long = 'k'.repeat(300);
    await service.write(range(600).flatMap((at) => [...range(5).map(() => long + at), `ok${at}`]));
    service.isDown = (key) => key!.startsWith(long);
    const first = await service.start();
    await service.world.pause(3000);
    expect(service.handled.length).toBeGreaterThan(400);
    expect(service.handled.length).toBeLessThan(600);
    expect(service.warnings.filter((one) => one.includes('Too many keys'))).toHaveLength(1);
    await first.stop();
    await service.start();
    await service.expectRecovery();
  }));

test.each(['running', 'stopped'])(
  'a key catches up after its first records were deleted while the consumer was %s',
  (state) =>
    withService(async (service) => {
      await service.write(customers(2000, 4));
      service.isDown = (key) => key === 'c0';
      const first = await service.start();
      await service.expectHandled(1500, 2000);
      if (state === 'stopped') await first.stop();
      await using admin = service.world.kafka().admin();
      await admin.connect();
      const partitions = [{ partition: 0, offset: '1000' }];
      await admin.deleteTopicRecords({ topic: TOPIC, partitions });
      if (state === 'stopped') await service.start();
      // A running consumer still has the record that it retries.
      const isKept = (at: number) => at >= 1000 || at % 4 > 0 || (at === 0 && state === 'running');
      await service.expectRecovery(range(2000).filter(isKept));
      expect(service.warnings.join()).toContain('Records were deleted before');
    }),
);

test('a commit that describes a longer log, as after a restore, skips no record', () =>
  withService(async (service) => {
    await (await service.start()).stop();
    await service.write(range(1000).map((at) => (at === 0 ? 'rare' : 'busy')));
    const unfinished = ['rare', 'busy'].map((key, offset) => ({
      offset,
      keyHash: keyHashOf(Buffer.from(key)),
      isWaiting: true,
    }));
    const metadata = encodeCommitNote({ offset: 0, end: 5000, epoch: 0, sinceMs: 1, unfinished });
    const offsets = [{ ...PLACE, offset: 0, metadata }];
    const request = { groupId: 'g', generationId: -1, memberId: '', offsets };
    await service.world.cluster.broker(1).group({ kind: 'commit-offsets', ...request });
    await service.start();
    await service.expectHandled(1000, 2000);
    await service.write(['new']);
    await service.expectRecovery();
  }));

test('status() reports the waiting keys until they have caught up', () =>
  withService(async (service) => {
    await service.write(customers(1000, 10));
    service.isDown = (key) => key === 'c3' || key === 'c4';
    const consumer = await service.start();
    let status: ClientStatus | undefined;
    void (async () => {
      for await (status of consumer.status());
    })();
    await service.world.pause(2000);
    const waitingKeys = [{ ...PLACE, keys: 2, sinceMs: 1000, offsetsBehind: 997 }];
    expect(status).toMatchObject({ kind: 'connected', waitingKeys });
    await service.expectRecovery();
    expect(status).toEqual({ kind: 'connected', broker: expect.any(String) });
  }));

test('group seek clears the waiting keys, even if the offset stays the same', () =>
  withService(async (service) => {
    await service.write(customers(1000, 10));
    service.isDown = (key) => key === 'c0';
    const first = await service.start();
    await service.expectHandled(900, 2000);
    await first.stop();
    await commitSeek(service.world.cluster.broker(1), 'g', [{ ...PLACE, to: 0 } as SeekStep]);
    service.handled.length = 0;
    await service.start();
    await service.expectRecovery();
  }));
