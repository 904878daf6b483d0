// Goal: with default settings, nothing is deleted or skipped in a year, and what is finished leaves
// the disk. Method: an application uses each feature on three simulated brokers with a backup. It
// runs for a few seconds a day, and the time in between is skipped.
import { expect, test } from 'vitest';
import type { Kafka } from '../../../src/client/kafka.ts';
import { Archiver } from '../../../src/features/archive/archiver.ts';
import { ArchiveWorld } from '../../support/archive-world.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { inWorld, readAll } from '../../support/sim-broker.ts';
import { clientOfMachines } from '../../support/sim-clients.ts';
import { appendText, bytesOf, readText, TEXT } from '../../support/stream-world.ts';
import { TEST_MS_MAX } from '../../support/time-limits.ts';

const DAY_MS = 86_400_000;
const DAYS = 365;
const MONTH = 30;
/** A multiple of the week in which segments close, so that all months have the same peak. */
const LAST_MONTH = DAYS - 35;
const PAYLOAD = 'x'.repeat(20_000);
/** An append to the one stream that never ends takes less than this on each of three disks. */
const APPEND_BYTES_MAX = 3 * 400;

const range = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const sorted = (values: Iterable<unknown>): number[] =>
  Array.from(values, Number).toSorted((a, b) => a - b);

class Year {
  /** The values that each group has handled. */
  readonly handled = new Map<string, unknown[]>();
  private readonly world: ArchiveWorld;
  private readonly kafka: Kafka;

  constructor(world: ArchiveWorld) {
    this.world = world;
    this.kafka = clientOfMachines(world, 'client', world.cluster.ids).kafka;
  }

  async begin(): Promise<void> {
    const { kafka, world } = this;
    for (const name of ['events', 'jobs', 'charges', 'reminders', 'history'])
      await world.broker.createTopic({ name });
    await world.broker.createTopic({ name: 'profiles', configs: { 'cleanup.policy': 'compact' } });
    await world.broker.createTopic({ name: 'prices' });
    await this.streams.create({ name: 'document', contentType: TEXT });
    const timestamp = world.nowMs - 1000 * DAY_MS;
    await kafka.topic('history').send(range(100).map((value) => ({ value, timestamp })));
    await kafka.topic('prices').send(range(10).map((value) => ({ key: `${value}`, value })));
    await kafka.topic('profiles').send([
      { key: 'kept', value: 'kept' },
      { key: 'erased', value: 'secret' },
    ]);
    for (const month of range(12)) {
      await kafka.topic('reminders').schedule({ value: month }, { delay: `${month * MONTH + 1}d` });
    }
  }

  async live(day: number): Promise<void> {
    const { kafka, streams, world } = this;
    await Promise.all([
      kafka.topic('events').send({ value: day }),
      kafka.topic('jobs').send({ value: day }),
      kafka.topic('charges').send({ value: { day, PAYLOAD } }),
      appendText(streams, 'document', `${day},`),
      streams.create({ name: `chat/${day}`, body: bytesOf(PAYLOAD), ttlSeconds: 3600 }),
    ]);
    if (day === 100)
      await kafka.topic('profiles', { tombstones: true }).send({ key: 'erased', value: null });
    if (day === 108) expect(await readAll(world.broker, 'profiles')).not.toContain('"secret"');
    if (day === 200) await world.restore({ topic: 'history', as: 'restored' });
    if (day % 7 === 0) await this.charge(day + 1);
    if (day % 50 === 0) await Promise.all([this.consume('seldom', day + 1), this.work(day + 1)]);
    if (day % 60 === 30) await this.consume(`report-${day}`, day + 1);
    if (day % 45 === 44) await this.restart(1 + (day % 3));
    world.simulation.skip(DAY_MS);
    await world.sleep(day % 7 < 2 ? 15_000 : 1000);
  }

  async consume(groupId: string, count: number): Promise<void> {
    const values = this.valuesOf(groupId);
    const consumer = this.kafka.topic('events').consumer({ groupId });
    await consumer.run(({ value }) => void values.push(value));
    await this.world.until(`${groupId} is done`, () => values.length >= count);
    await consumer.stop();
  }

  async work(count: number): Promise<void> {
    const values = this.valuesOf('workers');
    const worker = this.kafka.topic('jobs').worker({ groupId: 'workers' });
    await worker.run(({ value }) => void values.push(value));
    await this.world.until('the jobs have run', () => values.length >= count);
    await worker.stop();
  }

  /** Each charge fails once, and its retry waits until the consumer returns a week later. */
  async charge(count: number): Promise<void> {
    const [failed, charged] = [this.valuesOf('failed'), this.valuesOf('charged')];
    const due = failed.length;
    const consumer = this.kafka
      .topic<{ day: number }>('charges')
      .consumer({ groupId: 'payments', retryLater: { delays: ['1h'] } });
    await consumer.run(({ value, attempt }) => {
      (attempt === 1 ? failed : charged).push(value.day);
      if (attempt === 1) throw new Error('The bank is not responding.');
    });
    await this.world.until('charged', () => failed.length >= count && charged.length >= due);
    await consumer.stop();
  }

  async end(): Promise<void> {
    await this.charge(DAYS);
    this.world.simulation.skip(DAY_MS);
    await Promise.all([this.charge(DAYS), this.consume('seldom', DAYS), this.work(DAYS)]);
    for (const group of ['seldom', 'workers', 'charged'])
      expect(sorted(this.valuesOf(group)), group).toEqual(range(DAYS));
    expect(this.valuesOf('report-330')).toEqual(range(331));
    expect(await readText(this.streams, 'document')).toBe(`${range(DAYS).join(',')},`);
    const counts = { events: DAYS, reminders: 12, history: 100, restored: 100 };
    for (const [topic, count] of Object.entries(counts))
      expect(sorted(await readAll(this.world.broker, topic)), topic).toEqual(range(count));
    for (const [topic, size] of Object.entries({ prices: 10, profiles: 1 })) {
      const table = this.kafka.topic(topic).table();
      await table.ready;
      expect(table.size, topic).toBe(size);
    }
    await this.kafka.close();
  }

  /** The size of the matching partitions on all brokers. */
  bytesIn(partitions: RegExp): number {
    const { cluster } = this.world;
    return cluster.ids
      .flatMap((id) => cluster.replicas(id))
      .filter(({ options }) => partitions.test(options.name))
      .reduce((sum, { log }) => sum + log.sizeBytes, 0);
  }

  private get streams() {
    return this.world.cluster.node(1).streams;
  }

  private valuesOf(group: string): unknown[] {
    if (!this.handled.has(group)) this.handled.set(group, []);
    return this.handled.get(group)!;
  }

  private async restart(id: number): Promise<void> {
    this.world.cluster.kill(id, 'power');
    await this.world.cluster.startBroker(id);
    await this.world.sleep(5000);
  }
}

test(
  'a year with default settings loses no record, and frees ended streams and retries',
  async () => {
    // Clients cannot load modules in virtual time.
    await import('../../../src/client/consumer/lazy-features.ts');
    await import('../../../src/client/share/index.ts');
    await import('../../../src/client/producer/scheduled-records.ts');
    const bucket = new MemoryBucket();
    const options = {
      brokers: 3,
      hasGateways: true,
      virtualMsMax: 7_200_000,
      settings: { 'remote.storage.url': 's3://bucket' },
      archiveOf: () => (modules: ConstructorParameters<typeof Archiver>[1]) =>
        new Archiver(bucket.store(), modules),
    };
    await inWorld(options, async (world) => {
      const year = new Year(new ArchiveWorld(world, bucket, []));
      const sizes = { streams: [] as number[], retries: [] as number[] };
      await year.begin();
      for (const day of range(DAYS)) {
        await year.live(day);
        sizes.streams.push(year.bytesIn(/^streams\//));
        sizes.retries.push(year.bytesIn(/^payments\.retry\./));
      }
      await year.end();
      for (const [kind, bytes] of Object.entries(sizes)) {
        const [first, last] = [bytes.slice(0, MONTH), bytes.slice(LAST_MONTH)];
        const liveBytes = kind === 'streams' ? DAYS * APPEND_BYTES_MAX : 0;
        expect(Math.max(...first), kind).toBeGreaterThan(3 * PAYLOAD.length);
        expect(Math.max(...last), kind).toBeLessThanOrEqual(Math.max(...first) + liveBytes);
      }
    });
  },
  4 * TEST_MS_MAX,
);
