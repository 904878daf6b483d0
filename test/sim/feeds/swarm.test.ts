// Goal: a reader with a key filter or a key-limited token gets exactly what an unfiltered read,
// filtered afterwards, would give.
// Method: readers of all kinds follow simulated brokers through transactions, compaction, trims,
// new tokens, cut connections, leader changes and restarts. Half of the seeds have a tiny memory for
// responses, and half of those a spill file that fails. Set FEED_SEEDS=1..1000 to run a range.
import { expect, test } from 'vitest';
import type { Producer } from '../../../src/client/types/producer.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { SimRandom } from '../../../src/sim/sim-random.ts';
import {
  FeedWorld,
  KINDS,
  TOPIC,
  type Feed,
  type FeedRecord,
  type Keys,
} from '../../support/feed-world.ts';
import { seeded } from '../../support/seeded.ts';
import { TinyMemories } from '../../support/tiny-memory.ts';

const [FIRST_SEED = 1, LAST_SEED = 4] = process.env['FEED_SEEDS']?.split('..').map(Number) ?? [];
const SEEDS = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);
const ROUNDS = 3;
const TOKEN_MS = 4000;
const USERS = ['u1', 'u10', 'u2', 'ü3', 'v', `${'long'.repeat(70)}1`, `${'long'.repeat(70)}2`];
const COMPACTED = {
  'cleanup.policy': 'compact,delete',
  'segment.bytes': '4000',
  'min.cleanable.dirty.ratio': '0',
};
/** Blocks are sealed after a few batches, and one in eight fingerprints collides. */
const TINY = { keys: 12, spans: 3, fingerprintBits: 3 };
const CACHES = [
  { bytesMax: 0 },
  { bytesMax: 16_000, limits: TINY },
  { bytesMax: 40_000, limits: TINY },
  {},
];

function matches({ key, keyPrefix }: Keys, record: FeedRecord): boolean {
  if (key !== undefined) return record.key === key;
  return keyPrefix === undefined || record.key?.startsWith(keyPrefix) === true;
}

function wants({ filter = {}, grants = [{}] }: Feed, record: FeedRecord): boolean {
  return matches(filter, record) && grants.some((grant) => matches(grant, record));
}

const nameOf = ({ partition, offset }: FeedRecord): string => `${partition}:${offset}`;

class Run {
  private readonly world: FeedWorld;
  private readonly isCompacted: boolean;
  private readonly random: SimRandom;
  private readonly unfiltered: Feed;
  /** For each reader, the offsets from which it must get its records, and how many were checked. */
  private readonly feeds = new Map<Feed, { from: readonly number[]; checked: number }>();
  private readonly starts = [0, 0];
  private ends = [0, 0];
  private written = 0;

  constructor(world: FeedWorld, isCompacted: boolean) {
    this.world = world;
    this.isCompacted = isCompacted;
    this.random = world.simulation.random('feeds');
    this.unfiltered = world.follow({ kind: 'client' });
  }

  async play(): Promise<void> {
    const kafka = this.world.kafka();
    const [plain, transactional] = [kafka.producer(), kafka.producer({ transactionalId: 't' })];
    await Promise.all([plain.connect(), transactional.connect()]);
    for (let round = 0; round < ROUNDS; round += 1) {
      await Promise.all([
        this.addReaders(),
        this.write(plain),
        this.transact(transactional),
        this.disturb(),
      ]);
      await this.check(plain);
      await this.trim();
      for (const feed of this.feeds.keys()) if (feed.tokenMs) feed.grants = this.grants();
      await this.world.pause(TOKEN_MS + 500);
    }
    expect([...this.feeds.keys()].flatMap(({ records }) => records).length).toBeGreaterThan(100);
  }

  private pick<T>(list: readonly T[]): T {
    return list[this.random.integer(0, list.length - 1)]!;
  }

  private keys(): Keys {
    const user = this.pick(USERS);
    return this.pick([
      { key: user },
      { keyPrefix: user },
      { keyPrefix: `${user}/` },
      { keyPrefix: user[0]! },
    ]);
  }

  private grants(): Keys[] | undefined {
    if (this.random.chance(0.15)) return undefined;
    return Array.from({ length: this.random.integer(1, 3) }, () => this.keys());
  }

  private async addReaders(): Promise<void> {
    const { world, random } = this;
    for (const kind of [...KINDS, ...KINDS, 'client'] as const) {
      const hasToken = random.chance(0.5);
      const feed = world.follow({
        kind,
        ...(hasToken && { grants: this.grants(), tokenMs: TOKEN_MS }),
        ...((!hasToken || random.chance(0.3)) && { filter: this.keys() }),
        ...(random.chance(0.25) && { delayMs: random.integer(10, 100) }),
      });
      this.feeds.set(feed, { from: [...this.starts], checked: 0 });
      await world.pause(random.integer(0, 800));
    }
  }

  private batch(label: string) {
    const { random } = this;
    const messages = Array.from({ length: random.integer(1, 4) }, () => {
      const [user, n] = [this.pick(USERS), (this.written += 1)];
      return {
        partition: random.integer(0, 1),
        key: this.pick([user, `${user}/${n}`, 'other', this.isCompacted ? 'other' : null]),
        value: `${label} ${n}`.padEnd(random.chance(0.05) ? 40_000 : 0),
      };
    });
    return { topic: TOPIC, messages, compression: this.pick([0, 0, 1] as const) };
  }

  private async write(producer: Producer): Promise<void> {
    const sends = [];
    for (let n = 0; n < 80; n += 1) {
      sends.push(producer.send(this.batch('plain')));
      await this.world.pause(this.pick([0, 1, 5, 300]));
    }
    await Promise.all(sends);
  }

  private async transact(producer: Producer): Promise<void> {
    for (let n = 0; n < 5; n += 1) {
      const outcome = this.pick(['commit', 'abort'] as const);
      const transaction = await producer.transaction();
      await transaction.send(this.batch(outcome));
      await this.world.pause(this.random.integer(0, 800));
      await transaction[outcome]();
      await this.world.pause(this.random.integer(0, 1200));
    }
  }

  private async disturb(): Promise<void> {
    const { world, random } = this;
    for (let n = 0; n < 4; n += 1) {
      await world.pause(random.integer(200, 1800));
      const id = this.pick(world.cluster.ids);
      const fault = this.pick(['restart', 'transfer', 'transfer', 'cut']);
      if (fault === 'restart') {
        world.cluster.kill(id);
        await world.pause(random.integer(100, 2000));
        await world.start(id);
      } else if (fault === 'transfer') {
        const tp = { topic: TOPIC, partition: random.integer(0, 1) };
        await world.cluster
          .broker(id)
          .transferLeadership(tp, nodeId(id))
          .catch(() => undefined);
      } else {
        for (const feed of this.feeds.keys()) if (random.chance(0.5)) world.cut(feed);
      }
    }
  }

  private async trim(): Promise<void> {
    const partition = this.random.integer(0, 1);
    const start = this.random.integer(this.starts[partition]!, this.ends[partition]!);
    this.starts[partition] = start;
    // A broker that has just restarted rejects a trim until its metadata is current.
    while (this.world.cluster.nodes.some((node) => node.readiness().length > 0))
      await this.world.pause(100);
    const admin = this.world.kafka().admin();
    await admin.connect();
    await admin.deleteTopicRecords({
      topic: TOPIC,
      partitions: [{ partition, offset: String(start) }],
    });
    await admin.disconnect();
  }

  private async expectSoon(missing: () => string[], what: string): Promise<void> {
    for (let n = 0; n < 600 && missing().length > 0; n += 1) await this.world.pause(100);
    expect(missing(), what).toEqual([]);
  }

  private async check(producer: Producer): Promise<void> {
    const messages = [0, 1].map((partition) => ({ partition, key: 'end', value: 'end' }));
    const receipts = await producer.send({ topic: TOPIC, messages });
    this.ends = [0, 1].map((one) =>
      Number(receipts.find(({ partition }) => partition === one)!.baseOffset),
    );
    const all = this.unfiltered.records;
    const marks = this.ends.map((offset, partition) => `${partition}:${offset}`);
    await this.expectSoon(() => without(marks, all), 'the unfiltered reader');
    // Compaction may remove any record but the last of its key before a reader gets it.
    const latest = new Map(all.map((record) => [`${record.partition} ${record.key}`, record]));
    const kept = this.isCompacted ? [...latest.values()] : all;
    for (const [feed, { from, checked }] of this.feeds) {
      const what = JSON.stringify({ ...feed, records: undefined });
      const due = kept.filter((one) => one.offset >= from[one.partition]! && wants(feed, one));
      await this.expectSoon(() => without(due.map(nameOf), feed.records), `missing in ${what}`);
      const { records } = feed;
      const wrong = records
        .slice(checked)
        .filter((one) => !wants(feed, one) || one.value.startsWith('abort'));
      expect(wrong.map(nameOf), `unwanted in ${what}`).toEqual([]);
      if (!this.isCompacted) expect(without(records.map(nameOf), all), what).toEqual([]);
      for (const partition of [0, 1]) {
        const offsets = records
          .filter((one) => one.partition === partition)
          .map((one) => one.offset);
        expect(offsets, what).toEqual([...new Set(offsets)].toSorted((a, b) => a - b));
      }
      expect(feed.error).toBeUndefined();
      this.feeds.set(feed, { from: this.ends.map((end) => end + 1), checked: records.length });
    }
  }
}

function without(names: readonly string[], records: readonly FeedRecord[]): string[] {
  const present = new Set(records.map(nameOf));
  return names.filter((name) => !present.has(name));
}

test.each(SEEDS)('filtered readers get exactly their records under faults (seed %i)', (seed) => {
  const isCompacted = seed % 2 === 0;
  const isDiskFailing = seed % 4 === 3;
  const memories = seed % 4 >= 2 ? new TinyMemories({ isDiskFailing }) : undefined;
  const options = {
    seed,
    memories,
    brokers: seed % 5 === 0 ? 5 : 3,
    configs: isCompacted ? COMPACTED : {},
    keyCache: CACHES[(seed + (seed >> 3)) % CACHES.length]!,
  };
  return seeded(seed, `FEED_SEEDS=${seed}..${seed} npm test -- test/sim/feeds/swarm`, async () => {
    await FeedWorld.run(options, (world) => new Run(world, isCompacted).play());
    if (memories === undefined) return;
    expect([memories.wrongSlices, memories.diskFaults > 0]).toEqual([0, isDiskFailing]);
    expect(memories.comparedBytes).toBeGreaterThan(0);
  });
});
