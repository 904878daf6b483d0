/**
 * An operator deletes a topic by mistake and follows the printed undo, several times, while its
 * applications keep running, leaders change, brokers crash and the bucket is slow. Sometimes a service
 * creates the name again, and sometimes the deletion is interrupted and never repeated.
 *
 * Unless an undo says that it may be incomplete, every acknowledged record is there once at the end,
 * every group has handled it, and no group has repeated what it had committed before a deletion.
 */
import assert from 'node:assert/strict';
import { describeDeletedTopic } from '../../src/broker/admin-operation-registry.ts';
import type { RestoreRequest } from '../../src/cli/restore/restore-plan.ts';
import type { RestoreSummary } from '../../src/cli/restore/restore.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { nodeId } from '../../src/model/ids.ts';
import { METADATA_TOPIC, SCHEDULE_TOPIC } from '../../src/model/topic-partition.ts';
import { hostOf } from '../../src/sim/sim-cluster.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import { withArchive, type ArchiveWorld } from './archive-world.ts';
import { BYSTANDER, GROUPS, TOPIC, Workload, type Group } from './deletion-workload.ts';
import { GatewayClient } from './retrying-client.ts';

const PARTITIONS = [0, 1, 2];
const ROUNDS = 3;
const SCHEDULE_MS_MAX = 13_000;

/** What the groups had committed when a deletion began, by partition. */
interface Commits {
  readonly offsets: ReadonlyMap<Group, readonly number[]>;
  readonly deletedMs: number;
}

export function runDeletionScenario(seed: number): Promise<string> {
  const settings = {
    'auto.create.topics.enable': seed % 2 === 0,
    'remote.upload.interval.ms': seed % 4 < 2 ? 300_000 : 1500,
    'remote.delete.delay.ms': 86_400_000,
    'raft.tick.ms': 100,
    'raft.heartbeat.ms': 300,
    'log.retention.check.interval.ms': 10_000,
    'log.cleaner.backoff.ms': 3000,
  };
  const archiveLimits = { objectBytes: 20_000, sweepIntervalMs: 60_000 };
  return withArchive({ seed, brokers: 3, settings, archiveLimits }, (world) =>
    new Scenario(world).run(),
  );
}

class Scenario {
  private readonly world: ArchiveWorld;
  private readonly random: SimRandom;
  private readonly workload: Workload;
  private readonly cli: GatewayClient;
  private readonly commits: Commits[] = [];
  /** The topics that had the name for a while, and whose records the undo did not append. */
  private readonly takers: string[] = [];
  private readonly events: string[] = [];
  /** Nothing is promised for what was acknowledged before an undo that reported a gap. */
  private promisedFromMs = 0;

  constructor(world: ArchiveWorld) {
    this.world = world;
    this.random = world.simulation.random('scenario');
    this.workload = new Workload(world);
    const connect = () =>
      world
        .connect(this.random.integer(1, 3))
        .catch(() => Promise.reject(new BrokerError('NETWORK_EXCEPTION')));
    this.cli = new GatewayClient(connect, (ms) => world.sleep(ms));
  }

  async run(): Promise<string> {
    const { world, random, workload } = this;
    await world.sleep(3000);
    await world.create(TOPIC, {}, PARTITIONS.length);
    await world.create(BYSTANDER);
    await workload.start();
    const rate = random.integer(0, 20) / 100;
    world.bucket.faultOf = () => (random.chance(rate) ? 'slow' : undefined);
    for (let round = 0; round < ROUNDS; round += 1) {
      await world.sleep(random.integer(1000, 7000));
      await this.deleteAndUndo();
    }
    world.bucket.faultOf = () => undefined;
    const endMs = world.nowMs;
    const isWritten = () =>
      [...workload.acked].some(([one, ms]) => ms > endMs && one.startsWith('sent'));
    await world.until('the producer writes again', isWritten);
    await workload.stopWriters();
    await this.check();
    return `${workload.acked.size} records; ${this.events.join(', ')}`;
  }

  private async deleteAndUndo(): Promise<void> {
    const { world, random, cli } = this;
    const topicId = await this.currentId();
    const offsets = await this.committedOffsets();
    const mayGiveUp = random.chance(0.3);
    await Promise.all([this.disturb(), this.delete(topicId, mayGiveUp)]);
    // A deletion whose response was lost can still take effect, until the topic is reopened.
    if ((await this.find(topicId)) === null) await world.sleep(20_000);
    const deleted = await this.find(topicId);
    if (deleted === null) return void this.events.push('interrupted');
    if (!deleted.upload!.missing.includes('group offsets'))
      this.commits.push({ offsets, deletedMs: world.nowMs });
    if (random.chance(0.5)) await world.sleep(random.integer(0, 8000));
    if (random.chance(0.3)) {
      // With another config, its records cannot be appended.
      const configs = random.chance(0.3) ? { 'retention.ms': '-1' } : {};
      await cli.create(TOPIC, configs, PARTITIONS.length).catch(ignoreFinal);
      this.events.push('name taken');
      await world.sleep(random.chance(0.5) ? 0 : 2000);
    }
    const undo = () => this.restore({ topic: topicId });
    let [summary] = await Promise.all([undo(), random.chance(0.3) && this.disturb()]);
    if (summary.as !== undefined) {
      this.events.push('copied');
      this.takers.push(await this.currentId());
      await this.delete(this.takers.at(-1)!, false);
      summary = await undo();
      assert.equal(summary.as, undefined);
    }
    this.events.push(summary.mayLack === undefined ? 'undone' : 'gap reported');
  }

  private async restore(request: RestoreRequest): Promise<RestoreSummary> {
    const summary = await this.world.restore(request, this.cli.use);
    assert.equal(summary.omittedRecords > 0 && summary.mayLack === undefined, false);
    if (summary.mayLack !== undefined) this.promisedFromMs = this.world.nowMs;
    return summary;
  }

  private async delete(topicId: string, mayGiveUp: boolean): Promise<void> {
    await this.cli.use(async (broker) => {
      if ((await broker.ask(describeDeletedTopic, { topic: topicId })) !== null) return;
      await broker.deleteTopic(TOPIC).catch((error: unknown) => {
        if (!mayGiveUp) throw error;
      });
    });
  }

  private find(topicId: string) {
    return this.cli.use((broker) => broker.ask(describeDeletedTopic, { topic: topicId }));
  }

  private currentId(): Promise<string> {
    return this.cli.use(async (broker) => {
      // This makes the broker catch up with the metadata.
      await broker.ask(describeDeletedTopic, { topic: TOPIC });
      const [topic] = await broker.describeTopics([TOPIC]);
      if (topic?.topicId === undefined) throw new BrokerError('LEADER_NOT_AVAILABLE');
      return topic.topicId;
    });
  }

  private async committedOffsets(): Promise<Commits['offsets']> {
    const of = (groupId: Group): Promise<number[]> =>
      this.cli.use(async (broker) => {
        const found =
          groupId === 'queue'
            ? (await broker.share({ kind: 'offsets', groupId })).partitions.map((one) => ({
                ...one,
                offset: one.startOffset,
              }))
            : (await broker.group({ kind: 'fetch-offsets', groupId })).offsets;
        return PARTITIONS.map(
          (at) => found.find((one) => one.topic === TOPIC && one.partition === at)?.offset ?? 0,
        );
      });
    return new Map(await Promise.all(GROUPS.map(async (one) => [one, await of(one)] as const)));
  }

  /** Most steps of a deletion take milliseconds, so most faults come that early. */
  private async disturb(): Promise<void> {
    const { world, random } = this;
    const { cluster, simulation } = world;
    await world.sleep(random.integer(0, [30, 200, 2500][random.integer(0, 2)]!));
    const [id, choice] = [random.integer(1, 3), random.integer(0, 4)];
    const others = cluster.ids.filter((other) => other !== id);
    if (choice <= 1) {
      cluster.kill(id, choice === 0 ? 'power' : 'process');
      await world.sleep(random.integer(100, 3000));
      await cluster.startBroker(id);
    } else if (choice === 2) {
      for (const other of others) simulation.network.partition(hostOf(id), hostOf(other));
      await world.sleep(random.integer(500, 3000));
      simulation.network.heal();
    } else {
      if (choice === 3) simulation.network.stall(hostOf(others[0]!), hostOf(id), 1500);
      for (const topic of [TOPIC, SCHEDULE_TOPIC, METADATA_TOPIC].filter(() =>
        random.chance(0.7),
      )) {
        const tp = { topic, partition: 0 };
        world.broker.transferLeadership(tp, nodeId(id)).catch(() => undefined);
      }
    }
  }

  private async check(): Promise<void> {
    const { world, workload } = this;
    const copies = this.takers.map((_, at) => `taker-${at}`);
    for (const [at, topic] of this.takers.entries()) await this.restore({ topic, as: copies[at] });
    await world.sleep(SCHEDULE_MS_MAX);
    const recordsOf = async (topic: string) => {
      const rows = await Promise.all(PARTITIONS.map((partition) => world.read(topic, partition)));
      return rows.flatMap((own, partition) =>
        own.map(([offset, , value]) => ({ partition, offset, value: value! })),
      );
    };
    const records = await recordsOf(TOPIC);
    const all = [...records, ...(await Promise.all(copies.map(recordsOf))).flat()];
    const values = new Set(all.map(({ value }) => value));
    const promised = [...workload.acked].filter(([, atMs]) => atMs > this.promisedFromMs);
    assert.deepEqual(
      promised.filter(([value]) => !values.has(value)),
      [],
      'records are missing',
    );
    assert.deepEqual(
      [...workload.aborted].filter((value) => values.has(value)),
      [],
      'aborted records are back',
    );
    if (this.promisedFromMs > 0) return;

    // A send that is retried across a deletion can be stored twice.
    const once = records.map(({ value }) => value).filter((value) => !value.startsWith('sent'));
    assert.deepEqual(
      once.filter((value, at) => once.indexOf(value) < at),
      [],
      'records are there twice',
    );
    const committed = (await world.read(BYSTANDER)).map(([, , value]) => value!);
    const partial = committed.filter(
      (value) => value.startsWith('transaction') && !values.has(value),
    );
    assert.deepEqual(partial, [], 'transactions are partial');

    for (const group of GROUPS) {
      const unhandled = (): string[] => {
        const handled = new Set(
          workload.handled.flatMap((one) => (one.group === group ? one.value : [])),
        );
        return records.flatMap(({ value }) => (handled.has(value) ? [] : value));
      };
      await world
        .until(`${group} has handled everything`, () => unhandled().length === 0)
        .catch(() => undefined);
      assert.deepEqual(unhandled(), [], `${group} has skipped records`);
    }
    const last = new Map(records.map((one) => [one.value, one]));
    for (const { offsets, deletedMs } of this.commits) {
      const repeated = workload.handled.filter(({ group, value, atMs }) => {
        const record = last.get(value);
        return (
          atMs > deletedMs &&
          record !== undefined &&
          record.offset < offsets.get(group)![record.partition]!
        );
      });
      assert.deepEqual(
        repeated.slice(0, 5),
        [],
        `${repeated.length} committed records were handled again`,
      );
    }
  }
}

function ignoreFinal(error: unknown): void {
  if (!(error instanceof BrokerError) || error.errorName !== 'TOPIC_ALREADY_EXISTS') throw error;
}
