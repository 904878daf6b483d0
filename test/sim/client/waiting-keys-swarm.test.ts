// Goal: while keys fail and recover, every record is handled, each key's first deliveries are in
// order, no key runs twice at once in a member, no commit covers an unhandled record, and healthy
// keys never stall.
// Method: typed consumers on simulated brokers, with crashes, rebalances, leader changes,
// transactions, compaction and key-limited tokens. Set KEY_SEEDS=1..1000 to run a range.
import { expect, test } from 'vitest';
import type { Producer } from '../../../src/client/types/producer.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { SimRandom } from '../../../src/sim/sim-random.ts';
import { callsFinished } from '../../support/commit-notes.ts';
import { type Feed, type FeedRecord, FeedWorld, TOPIC } from '../../support/feed-world.ts';
import { seeded } from '../../support/seeded.ts';

const [FIRST_SEED = 1, LAST_SEED = 4] = process.env['KEY_SEEDS']?.split('..').map(Number) ?? [];
const SEEDS = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);
const ROUNDS = 4;
const PARTITIONS = [0, 1];
const KEYS = ['a1', 'a10', 'a2', 'a3', 'a4', 'aü', `a${'long'.repeat(70)}`, 'b1', 'b2'];
const COMPACTED = {
  'cleanup.policy': 'compact',
  'segment.bytes': '8000',
  'min.cleanable.dirty.ratio': '0',
};

const nameOf = ({ partition, offset }: FeedRecord): string => `${partition}:${offset}`;
const queueOf = (one: FeedRecord): string => `${one.partition} ${one.key ?? one.offset}`;

interface Plan {
  readonly isCompacted: boolean;
  readonly hasToken: boolean;
  /** Without crashes and broker faults, nothing may be repeated. */
  readonly isGentle: boolean;
}

interface Member {
  readonly host: string;
  readonly stop: () => Promise<void>;
  isDead: boolean;
}

class Run {
  private readonly world: FeedWorld;
  private readonly plan: Plan;
  private readonly random: SimRandom;
  private readonly protocol: 'classic' | 'consumer';
  private readonly log: Feed;
  private readonly members: Member[] = [];
  private readonly handled = new Set<string>();
  /** The highest offset that was handled for each key. */
  private readonly reached = new Map<string, number>();
  private readonly faults: string[] = [];
  private down = new Set<string | null>();
  private slow = new Set<string | null>();
  private started = 0;

  constructor(world: FeedWorld, plan: Plan) {
    this.world = world;
    this.plan = plan;
    this.random = world.simulation.random('keys');
    this.protocol = this.pick(['classic', 'consumer']);
    this.log = world.follow({ kind: 'client', ...this.token });
  }

  async play(): Promise<void> {
    const kafka = this.world.kafka();
    const [plain, transactional] = [kafka.producer(), kafka.producer({ transactionalId: 't' })];
    await Promise.all([plain.connect(), transactional.connect()]);
    this.join();
    for (let round = 0; round < ROUNDS; round += 1) {
      const share = this.pick([0.2, 0.2, 0.5, 1]);
      this.down = new Set([...KEYS, null].filter(() => this.random.chance(share)));
      this.slow = new Set([this.pick(KEYS)]);
      await Promise.all([this.write(plain), this.transact(transactional), this.disturb()]);
      await this.expectHandled(plain);
    }
    this.down.clear();
    this.slow.clear();
    await this.expectHandled(plain);
    expect(this.handled.size).toBeGreaterThan(50);
  }

  private get token() {
    return this.plan.hasToken ? { grants: [{ keyPrefix: 'a' }] } : {};
  }

  private pick<const T>(list: readonly T[]): T {
    return list[this.random.integer(0, list.length - 1)]!;
  }

  private join(): void {
    const { world, random } = this;
    const host = `member-${(this.started += 1)}`;
    const consumer = world
      .kafka(this.token, host)
      .topic(TOPIC)
      .consumer({
        groupId: 'g',
        groupProtocol: this.protocol,
        concurrency: this.pick([4, 8, 30]),
        maxBytesPerPartition: 16 * 1024,
        sessionTimeout: 6000,
        heartbeatInterval: 1000,
        retry: { retries: 5, maxRetryTime: 2000 },
      });
    const member: Member = { host, stop: () => consumer.stop(), isDead: false };
    const running = new Set<string>();
    const handle = async (record: FeedRecord): Promise<void> => {
      const queue = queueOf(record);
      if (running.has(queue)) this.faults.push(`${queue} runs twice in ${host}`);
      running.add(queue);
      await world.pause(this.slow.has(record.key) ? 400 : random.integer(0, 3));
      running.delete(queue);
      if (member.isDead || this.down.has(record.key)) throw new Error('The endpoint is down.');
      this.noteHandled(record);
    };
    this.members.push(member);
    consumer
      .run(({ partition, offset, key, value }) =>
        handle({ partition, offset: Number(offset), key, value: String(value) }),
      )
      .then(() => consumer.closed)
      .catch((error: unknown) => member.isDead || this.faults.push(`${host}: ${String(error)}`));
  }

  private noteHandled(record: FeedRecord): void {
    const [name, queue] = [nameOf(record), queueOf(record)];
    if (record.value.startsWith('abort')) this.faults.push(`${name} was aborted`);
    if (this.handled.has(name)) {
      if (this.plan.isGentle) this.faults.push(`${name} is repeated`);
      return;
    }
    if (record.offset < (this.reached.get(queue) ?? 0)) this.faults.push(`${name} is late`);
    this.reached.set(queue, record.offset);
    this.handled.add(name);
  }

  private batch(label: string) {
    const { random } = this;
    const messages = Array.from({ length: random.integer(1, 20) }, () => ({
      partition: this.pick(PARTITIONS),
      key: !this.plan.isCompacted && random.chance(0.03) ? null : this.pick(KEYS),
      value: JSON.stringify(label.padEnd(this.pick([0, 0, 300, random.chance(0.1) ? 20_000 : 0]))),
    }));
    return { topic: TOPIC, messages, compression: this.pick([0, 0, 1]) };
  }

  private async write(producer: Producer): Promise<void> {
    const sends = [];
    for (let n = 0; n < 30; n += 1) {
      sends.push(producer.send(this.batch('plain')));
      await this.world.pause(this.pick([0, 1, 5, 700]));
    }
    await Promise.all(sends);
  }

  private async transact(producer: Producer): Promise<void> {
    for (let n = 0; n < 3; n += 1) {
      const outcome = this.pick(['commit', 'abort']);
      const transaction = await producer.transaction();
      await transaction.send(this.batch(outcome));
      await this.world.pause(this.random.integer(0, 1500));
      await transaction[outcome]();
    }
  }

  private async disturb(): Promise<void> {
    const { world, random, members } = this;
    for (let n = 0; n < 4; n += 1) {
      await world.pause(random.integer(200, 2500));
      const id = this.pick(world.cluster.ids);
      const harsh = this.plan.isGentle ? [] : (['crash', 'crash', 'restart'] as const);
      const fault = this.pick(['join', 'stop', 'transfer', 'recover', ...harsh]);
      if (fault === 'stop' || fault === 'crash') {
        const [member] = members.splice(random.integer(0, members.length - 1), 1) as [Member];
        member.isDead = fault === 'crash';
        if (member.isDead) world.simulation.killNode(member.host);
        else await member.stop();
      } else if (fault === 'restart') {
        world.cluster.kill(id);
        await world.pause(random.integer(100, 2000));
        await world.start(id);
      } else if (fault === 'transfer') {
        const tp = { topic: TOPIC, partition: this.pick(PARTITIONS) };
        await world.cluster
          .broker(id)
          .transferLeadership(tp, nodeId(id))
          .catch(() => undefined);
      } else if (fault === 'recover') this.down.delete(this.pick(KEYS));
      if (members.length < (fault === 'join' ? 3 : 1)) this.join();
      await this.checkCommits();
    }
  }

  /** Compaction may remove any record but the last of its key. */
  private get due(): FeedRecord[] {
    const { records } = this.log;
    if (!this.plan.isCompacted) return records;
    return [...new Map(records.map((one) => [queueOf(one), one])).values()];
  }

  private async checkCommits(): Promise<void> {
    const partitions = PARTITIONS.map((partition) => ({ topic: TOPIC, partition }));
    const { offsets } = await this.world.cluster
      .broker(1)
      .group<'fetch-offsets'>({ kind: 'fetch-offsets', groupId: 'g', partitions })
      .catch(() => ({ offsets: [] }));
    for (const { partition, offset = 0, metadata = '' } of offsets) {
      const isFinished = callsFinished(offset, metadata);
      for (const one of this.due) {
        if (one.partition !== partition || this.handled.has(nameOf(one))) continue;
        if (isFinished(one.offset, one.key)) this.faults.push(`${nameOf(one)} is committed`);
      }
    }
  }

  /** Waits for all records of the keys that are neither down nor slow. */
  private async expectHandled(producer: Producer): Promise<void> {
    const value = JSON.stringify(`end ${this.world.simulation.now}`);
    const messages = PARTITIONS.map((partition) => ({ partition, key: 'a-end', value }));
    await producer.send({ topic: TOPIC, messages });
    const missing = (): string[] => {
      if (this.log.records.filter((one) => one.value === value).length < 2) return ['the end'];
      const healthy = this.due.filter(({ key }) => !this.down.has(key) && !this.slow.has(key));
      return healthy.map(nameOf).filter((name) => !this.handled.has(name));
    };
    for (let n = 0; n < 120 && missing().length > 0; n += 1) await this.world.pause(500);
    await this.checkCommits();
    expect(this.faults).toEqual([]);
    expect(missing()).toEqual([]);
  }
}

test.each(SEEDS)('failing keys delay only themselves, and keep their order (seed %i)', (seed) => {
  const plan = { isCompacted: seed % 4 === 0, hasToken: seed % 3 === 0, isGentle: seed % 5 < 2 };
  const again = `KEY_SEEDS=${seed}..${seed} npm test -- test/sim/client/waiting-keys-swarm`;
  const options = { seed, configs: plan.isCompacted ? COMPACTED : {} };
  return seeded(seed, again, () => FeedWorld.run(options, (world) => new Run(world, plan).play()));
});
