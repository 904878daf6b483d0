/**
 * Sets up a simulated cluster with one topic, a group coordinator and a transaction coordinator.
 * The partition leaders and coordinators are placed on fixed brokers, so that tests know where they
 * are.
 */
import { expect } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import {
  GROUPS_TOPIC,
  partitionKey,
  TRANSACTIONS_TOPIC,
  type TopicPartition,
} from '../../src/model/topic-partition.ts';
import type { Isolation } from '../../src/model/isolation-level.ts';
import type { Replica } from '../../src/partition/replica.ts';
import type { SimCluster, SimClusterOptions } from '../../src/sim/sim-cluster.ts';
import type { Simulation } from '../../src/sim/simulation.ts';
import type { TransactionPartition, TransactionPhase } from '../../src/api/transaction/requests.ts';
import { committedOffset, persistently } from './group-member.ts';
import { inWorld, keyedBatchOf, pause, type World } from './sim-broker.ts';
import { ScriptedProducer, valuesIn, type ProducerOptions } from './transaction-world.ts';

export const A = { topic: 'orders', partition: 0 };
export const B = { topic: 'orders', partition: 1 };
export const STATES = { topic: TRANSACTIONS_TOPIC, partition: 0 };
export const GROUPS = { topic: GROUPS_TOPIC, partition: 0 };
export const GROUP = 'billing';

export interface StageOptions extends Partial<SimClusterOptions> {
  readonly virtualMsMax?: number;
  /** The topic's configs. */
  readonly configs?: Readonly<Record<string, string>>;
}

const SETTINGS = {
  'transaction.state.log.num.partitions': 1,
  'offsets.topic.num.partitions': 1,
  'auto.leader.rebalance.enable': false,
};
const UNTIL_MS_MAX = 30_000;

/**
 * Starts a simulated cluster and runs `script` against it. Broker 1 is the transaction coordinator.
 * In a cluster with several brokers, broker 2 leads partition `A`, and broker 3 leads partition `B`
 * and is the group coordinator.
 */
export function onStage(
  { brokers = 3, settings, configs = {}, ...options }: StageOptions,
  script: (stage: Stage) => Promise<void>,
): Promise<void> {
  return inWorld({ ...options, brokers, settings: { ...SETTINGS, ...settings } }, async (world) => {
    const stage = new Stage(world);
    const broker = world.cluster.broker(1);
    const placed =
      brokers === 1
        ? [[1], [1]]
        : [
            [2, 3, 1],
            [3, 1, 2],
          ];
    await broker.createTopic({ name: A.topic, placed, configs });
    await broker.findCoordinator(GROUP);
    await stage.producer('first');
    if (brokers > 1) await Promise.all([stage.lead(STATES, 1), stage.lead(GROUPS, 3)]);
    await script(stage);
  });
}

export class Stage implements World {
  readonly simulation: Simulation;
  readonly cluster: SimCluster;

  constructor({ simulation, cluster }: World) {
    this.simulation = simulation;
    this.cluster = cluster;
  }

  /** The first running broker. */
  get broker(): ReturnType<SimCluster['broker']> {
    return this.cluster.broker(this.cluster.ids.find((id) => this.cluster.isRunning(id))!);
  }

  pause(ms: number): Promise<void> {
    return pause(this.simulation, ms);
  }

  /** Runs `work`, and retries it for as long as it fails with a retriable error. */
  insist<T>(work: () => Promise<T>): Promise<T> {
    return persistently(work, (ms) => this.pause(ms));
  }

  /** Waits in virtual time until `look` returns the expected value. */
  async until<T>(look: () => T | Promise<T>, wanted: T): Promise<void> {
    for (const endMs = this.simulation.now + UNTIL_MS_MAX; ; await this.pause(50)) {
      const found = await this.insist(async () => look());
      const isWanted = JSON.stringify(found) === JSON.stringify(wanted);
      if (isWanted || this.simulation.now > endMs) return expect(found).toEqual(wanted);
    }
  }

  producer(transactionalId = 'pay', options?: ProducerOptions): Promise<ScriptedProducer> {
    return this.insist(() => ScriptedProducer.start(this.broker, transactionalId, options));
  }

  /**
   * Produces one non-transactional record. Its key is the part of `value` before the first `=`, or
   * all of `value` if there is no `=`.
   */
  async plain(tp: TopicPartition, value: string): Promise<void> {
    const records = keyedBatchOf([value.split('=')[0]!, value]);
    await this.broker.produce({ ...tp, acks: -1, timeoutMs: 5000, records });
  }

  values(tp: TopicPartition, isolation?: Isolation & { bytesMax?: number }): Promise<string[]> {
    return this.insist(() => valuesIn(this.broker, tp, isolation));
  }

  /** The group's committed offset for partition A. */
  offset(): Promise<number | undefined> {
    return this.insist(() => committedOffset(this.broker, GROUP, A.topic));
  }

  async phase(transactionalId = 'pay'): Promise<TransactionPhase> {
    return (await this.broker.transaction({ kind: 'describe', transactionalId })).phase;
  }

  async ids(): Promise<string[]> {
    const list = await this.broker.transaction({ kind: 'list', phases: [], producerIds: [] });
    return list.transactions.map(({ transactionalId }) => transactionalId);
  }

  async located(tp: TopicPartition): Promise<TransactionPartition> {
    const [topic] = await this.broker.describeTopics([tp.topic]);
    return { ...tp, topicId: topic!.topicId! };
  }

  async replica(tp: TopicPartition, id: number): Promise<Replica> {
    return this.cluster.replica(id, partitionKey(await this.located(tp)))!;
  }

  async lead(tp: TopicPartition, id: number): Promise<void> {
    await this.insist(() => this.broker.transferLeadership(tp, nodeId(id)));
    await this.until(async () => (await this.replica(tp, id)).isServing, true);
  }

  /** All brokers lose power, and start again. */
  async blackout(): Promise<void> {
    for (const id of this.cluster.ids) this.cluster.kill(id, 'power');
    await this.cluster.start();
    await this.until(() => this.cluster.nodes.flatMap((node) => node.readiness()), []);
  }
}
