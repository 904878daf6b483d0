/**
 * A classic consumer group that keeps consuming during a cluster upgrade. It then migrates to the
 * new consumer protocol (KIP-848), one member at a time.
 */
import assert from 'node:assert/strict';
import { Kafka, logLevel, type Consumer } from '../../../src/client/index.ts';
import type { GroupDescription } from '../../../src/api/group/requests.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { showCount } from './figures.ts';

const GROUP = 'converted';

export class ConvertedGroup implements AsyncDisposable {
  private readonly cluster: ClusterProcesses;
  private readonly topic: string;
  /** The group's members, oldest first. */
  private readonly members: Consumer[] = [];
  /** The offsets that were read, by partition. */
  private readonly seen = new Map<number, Set<number>>();
  private repeated = 0;

  private constructor(cluster: ClusterProcesses, topic: string) {
    this.cluster = cluster;
    this.topic = topic;
  }

  static async start(cluster: ClusterProcesses, topic: string): Promise<ConvertedGroup> {
    const group = new ConvertedGroup(cluster, topic);
    await Promise.all([group.add('classic'), group.add('classic')]);
    return group;
  }

  /**
   * Replaces the classic members, one at a time, with members that use the new consumer protocol.
   * After each step it awaits `progress`, which waits for more records.
   */
  async convert(progress: () => Promise<unknown>): Promise<void> {
    for (const classicMembers of [2, 1]) {
      await this.add('consumer');
      const { members } = await this.stableWith('consumer', 3);
      assert.equal(members.filter(({ details }) => details!.isClassic).length, classicMembers);
      await progress();
      await this.members.shift()!.disconnect();
    }
    await this.stableWith('consumer', 2);
    await progress();
  }

  /**
   * Waits until the group has read the whole topic, then disconnects the members and returns a
   * summary. Call this only after all producers have stopped.
   */
  async finish(): Promise<string> {
    const { cluster, topic } = this;
    const [described] = await cluster.waitLed(topic);
    let records = 0;
    for (const partition of described!.partitions.keys()) {
      const at = { kind: 'latest' } as const;
      const { offset } = await cluster.ask((one) => one.listOffsets({ topic, partition, at }));
      await cluster.until(
        `the group has read all of partition ${partition}`,
        async () => this.seen.get(partition)?.size === offset,
      );
      records += offset!;
    }
    await this[Symbol.asyncDispose]();
    return `a group migrated to the new protocol while it consumed all ${showCount(records)} records, ${this.repeated} of them more than once`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.splice(0).map((member) => member.disconnect()));
  }

  private async add(groupProtocol: 'classic' | 'consumer'): Promise<void> {
    const kafka = new Kafka({ brokers: this.cluster.urls, logLevel: logLevel.NOTHING });
    const member = kafka.consumer({ groupId: GROUP, groupProtocol });
    this.members.push(member);
    await member.connect();
    await member.subscribe({ topics: [this.topic], fromBeginning: true });
    await member.run({
      eachMessage: async ({ partition, message }) => {
        const seen = this.seen.get(partition) ?? new Set();
        if (seen.has(Number(message.offset))) this.repeated += 1;
        this.seen.set(partition, seen.add(Number(message.offset)));
      },
    });
  }

  private stableWith(type: string, members: number): Promise<GroupDescription> {
    return this.cluster.until(`the group is ${type}, with ${members} members`, async () => {
      const { groups } = await this.cluster.ask((one) =>
        one.group({ kind: 'describe', groupIds: [GROUP] }),
      );
      const group = groups[0]!;
      const isSo = (group.type ?? 'classic') === type && group.members.length === members;
      return isSo && group.state === 'Stable' && group;
    });
  }
}
