/**
 * A broker loses its link to the controller, but keeps following its partitions. Meanwhile an
 * operator turns off a topic's retention or compaction. The broker must not apply its stale config
 * to delete records that are written after the change.
 */
import { partitionKey } from '../../../model/topic-partition.ts';
import { BatchBuilder } from '../../../record/batch-builder.ts';
import type { WatchedPartition } from '../../checkers/synced-disks.ts';
import { hostOf } from '../../sim-cluster.ts';
import type { SimRandom } from '../../sim-random.ts';
import { RECONFIGURED } from '../plan.ts';
import { readReplicas } from '../compaction-workload.ts';
import { pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { attempt, moveLeader } from './requests.ts';
import type { Scenario } from './fault-scenario-interface.ts';

type Configs = Readonly<Record<string, string>>;

interface ConfigChange {
  readonly before: Configs;
  /**
   * The topic configs after the change. With these configs, the topic keeps every record that the
   * writer sends.
   */
  readonly after: Configs;
  readonly hasUniqueKeys?: true;
}

const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.1' };
const CHANGES: readonly ConfigChange[] = [
  { before: COMPACTED, after: { 'cleanup.policy': 'delete' } },
  { before: COMPACTED, after: { 'min.compaction.lag.ms': String(Number.MAX_SAFE_INTEGER) } },
  { before: { 'retention.ms': '300' }, after: { 'retention.ms': '-1' } },
  { before: { 'retention.ms': '300' }, after: COMPACTED, hasUniqueKeys: true },
  { before: { 'retention.bytes': '1024' }, after: { 'retention.bytes': '100000000' } },
];
const KEYS = 3;
const PRODUCE_TIMEOUT_MS = 1000;

export async function createStaleConfig(world: SwarmWorld): Promise<Scenario> {
  const random = world.simulation.random('swarm/stale-config');
  const change = CHANGES[random.integer(0, CHANGES.length - 1)]!;
  const { topicId } = await world.fleet.broker(1).createTopic({
    name: RECONFIGURED,
    partitionCount: 1,
    replicationFactor: 3,
    configs: { 'segment.bytes': '1024', 'retention.ms': '-1', ...change.before },
  });
  const id = { topicId, partition: 0 };
  const partition = { key: partitionKey(id), id, topic: RECONFIGURED };
  world.checks.raft.logMatching.compacted.add(partition.key);
  return new StaleConfig(world, partition, change, random);
}

class StaleConfig implements Scenario {
  private readonly world: SwarmWorld;
  private readonly partition: WatchedPartition;
  private readonly change: ConfigChange;
  private readonly random: SimRandom;
  private isChanged = false;

  constructor(
    world: SwarmWorld,
    partition: WatchedPartition,
    change: ConfigChange,
    random: SimRandom,
  ) {
    this.world = world;
    this.partition = partition;
    this.change = change;
    this.random = random;
  }

  start(): Promise<void>[] {
    return [this.write(), this.changeConfig()];
  }

  async check(): Promise<void> {
    for (const [broker, records] of await readReplicas(this.world, this.partition)) {
      this.world.checks.configChangeHolds.compare(RECONFIGURED, broker, records);
    }
  }

  private async changeConfig(): Promise<void> {
    const { world, random } = this;
    const { fleet, simulation } = world;
    await pause(world, random.integer(0, 1000));
    while (!world.isRepairing && !this.isChanged) {
      const controller = fleet.up.find((id) => fleet.leadsAny(id, true));
      const others = fleet.up.filter((id) => id !== controller);
      const [stale, leader] = random.chance(0.5) ? others : others.toReversed();
      if (controller === undefined || stale === undefined || leader === undefined) {
        await pause(world, 100);
        continue;
      }
      simulation.network.partition(hostOf(controller), hostOf(stale));
      simulation.trace(`swarm: broker ${stale} is cut off from controller ${controller}`);
      world.scenarioFaults['controller-cut-off'] += 1;
      // Make the third broker the partition's leader. Only that broker can still reach both the
      // controller and the `stale` broker.
      const broker = fleet.broker(leader);
      await moveLeader(world, broker, { topic: RECONFIGURED, partition: 0 }, leader);
      await pause(world, random.integer(0, 300));
      if (fleet.runs(leader, broker)) {
        const altering = broker.alterTopicConfig(RECONFIGURED, this.change.after);
        this.isChanged = (await attempt(world, 'config change', altering)) !== undefined;
      }
      if (this.isChanged) await pause(world, random.integer(1000, 5000));
      simulation.network.heal(hostOf(controller), hostOf(stale));
      await pause(world, 100);
    }
  }

  private async write(): Promise<void> {
    const { world } = this;
    const random = world.simulation.random('swarm/stale-config-writer');
    const encoder = new TextEncoder();
    for (let n = 0; !world.isRepairing; n += 1) {
      await pause(world, random.integer(10, 150));
      const broker = world.fleet.pick(random);
      if (broker === undefined) continue;
      const key = `k${this.change.hasUniqueKeys ? n : random.integer(1, KEYS)}`;
      const value = `c-${n}-`.padEnd(random.integer(100, 500), 'x');
      const builder = new BatchBuilder();
      builder.append({ key: encoder.encode(key), value: encoder.encode(value), timestampMs: 1000 });
      const isProtected = this.isChanged;
      const producing = broker.produce({
        topic: RECONFIGURED,
        partition: 0,
        acks: -1,
        timeoutMs: PRODUCE_TIMEOUT_MS,
        records: builder.finish(),
      });
      const offset = (await attempt(world, 'produce', producing))?.response.baseOffset;
      if (offset === undefined || !isProtected) continue;
      world.checks.configChangeHolds.mustKeep(RECONFIGURED, { offset, key, value });
    }
  }
}
