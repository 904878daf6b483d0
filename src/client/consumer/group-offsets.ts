/** Reads and commits the offsets of a group's member. Both group protocols do that in the same way. */
import type { CommittedOffset, MemberIdentity, OffsetToCommit } from '../../group/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { KafkaJSError } from '../errors.ts';
import { optionalNumber } from '../numbers.ts';
import { sleep, within } from '../retry.ts';
import type { Offsets } from '../types/producer.ts';
import { Committer, type CommitterOptions } from './committer.ts';
import type { ConsumerSettings } from './consumer-context.ts';
import type { PartitionStart } from './consumption.ts';
import { typeOf } from './error-type.ts';
import type { OwnershipOptions } from './ownership.ts';
import { groupByTopic, PartitionMap } from './partition-map.ts';
import type { Positions } from './positions.ts';

/** A batch may be minutes of work, which a crash would repeat. */
const COMMIT_INTERVAL_MS = 1000;
/** Before a consumer that stops, or joins again, gives up on its last commit. Orchestrators kill after 30 s. */
const LAST_COMMIT_MS_MAX = 10_000;
/** Between two questions for offsets that an open transaction may still change. The coordinator waits, too. */
const UNSTABLE_PAUSE_MS = 100;

export class GroupOffsets {
  private readonly options: OwnershipOptions;
  private readonly intervalMs: number | undefined;
  private readonly threshold: number | undefined;

  constructor(options: OwnershipOptions) {
    this.options = options;
    this.threshold = optionalNumber(options.run, 'autoCommitThreshold', undefined);
    const usualMs = this.threshold === undefined ? COMMIT_INTERVAL_MS : undefined;
    this.intervalMs = optionalNumber(options.run, 'autoCommitInterval', usualMs);
  }

  /** Where the partitions begin. The answer means nothing if `isWanted` has become false. */
  async fetch(partitions: TopicPartition[], isWanted: () => boolean): Promise<PartitionStart[]> {
    if (partitions.length === 0) return [];
    const offsets = await this.stableOffsets(partitions, isWanted);
    const byPartition = new PartitionMap<CommittedOffset>();
    for (const committed of offsets) byPartition.set(committed, committed);
    return partitions.map((tp) => {
      const { offset, leaderEpoch, metadata: note = '' } = byPartition.get(tp) ?? {};
      if (offset === undefined) return { tp, start: this.options.host.topics.startOf(tp.topic) };
      const epoch = leaderEpoch === undefined ? {} : { lastEpoch: leaderEpoch as Term };
      return { tp, start: { offset, ...epoch }, committed: offset, note };
    });
  }

  /** Seeks that waited for these partitions replace their offsets. Call `noteSeeks` once they are consumed. */
  withSeeks(committed: readonly PartitionStart[]): {
    readonly partitions: PartitionStart[];
    readonly noteSeeks: (positions: Positions) => void;
  } {
    const sought: PartitionStart[] = [];
    const partitions = committed.map((partition) => {
      const start = this.options.host.takeSeek(partition.tp);
      if (start === undefined) return partition;
      const { tp, committed: known } = partition;
      const moved = { tp, start, ...(known !== undefined && { committed: known }) };
      sought.push(moved);
      return moved;
    });
    const noteSeeks = (positions: Positions): void => {
      for (const { tp, start } of sought) {
        if (typeof start === 'object') positions.resolve(tp, start.offset);
      }
    };
    return { partitions, noteSeeks };
  }

  committer(
    positions: Positions,
    { commit, failed }: Pick<CommitterOptions, 'commit' | 'failed'>,
  ): Committer {
    // As in kafkajs, null means no.
    const { autoCommit = true } = this.options.run;
    return new Committer({
      clock: this.options.context.platform.clock,
      positions,
      isAutomatic: autoCommit,
      intervalMs: this.intervalMs,
      threshold: this.threshold,
      commit: (offsets) =>
        commit(offsets).catch((error: unknown) => {
          // The broker may allow shorter notes than ours. They save work after a crash, and no more.
          if (typeOf(error) !== 'OFFSET_METADATA_TOO_LARGE') throw error;
          return commit(offsets.map((one) => ({ ...one, metadata: '' })));
        }),
      failed,
    });
  }

  /** `member` is asked before each attempt, because a retry may come when the partitions have another owner. */
  async send(
    offsets: readonly OffsetToCommit[],
    member: () => MemberIdentity | undefined,
  ): Promise<void> {
    const { cluster, emitter } = this.options.context;
    const sender = await cluster.request('OffsetCommit', async (broker) => {
      const identity = member();
      if (identity === undefined) {
        throw new BrokerError(
          'ILLEGAL_GENERATION',
          'The generation has ended; the offsets were not committed.',
        );
      }
      const answer = await broker.group<'commit-offsets'>({
        kind: 'commit-offsets',
        ...identity,
        offsets,
      });
      const refused = answer.partitions.find(({ error }) => error !== undefined);
      if (refused) throw new BrokerError(refused.error!);
      return identity;
    });
    const { groupId, memberId, generationId: groupGenerationId } = sender;
    const payload = { groupId, memberId, groupGenerationId, topics: topicsOf(offsets) };
    emitter.emit('consumer.commit_offsets', payload);
  }

  /** Waits for the commit before partitions go to another member, but not for ever. Never rejects. */
  async lastCommit(isIdle: boolean, commit: Promise<void>): Promise<void> {
    const { logger, platform, cluster } = this.options.context;
    if (!isIdle)
      logger.warn('A handler did not finish in time; its records will be read again', {});
    const msMax = Math.min(cluster.options.requestTimeoutMs, LAST_COMMIT_MS_MAX);
    const late = new KafkaJSError('No broker has confirmed it in time.');
    await within(platform.clock, msMax, commit, late).catch((error: unknown) =>
      logger.warn('Could not commit offsets', { error: String(error) }),
    );
  }

  /** To start before an offset that a transaction is about to commit would repeat its work. */
  private async stableOffsets(
    partitions: TopicPartition[],
    isWanted: () => boolean,
  ): Promise<readonly CommittedOffset[]> {
    const groupId = this.options.config.groupId!;
    const { cluster, logger, platform } = this.options.context;
    for (let isFirst = true; isWanted(); isFirst = false) {
      const { offsets } = await cluster.request('OffsetFetch', (broker) =>
        broker.group<'fetch-offsets'>({ kind: 'fetch-offsets', groupId, partitions }),
      );
      const unstable = offsets.filter(({ isUnstable }) => isUnstable);
      if (unstable.length === 0) return offsets;
      if (isFirst) {
        logger.warn('Waiting for an open transaction that has offsets of the group', {
          groupId,
          partitions: groupByTopic(unstable),
        });
      }
      await sleep(platform.clock, UNSTABLE_PAUSE_MS);
    }
    return [];
  }
}

/**
 * How long handlers may keep partitions that must be given back. The group waits for `rebalanceTimeout`, and may have
 * started up to one heartbeat ago. Leave time for the commit.
 */
export function patienceMs({ rebalanceTimeout, heartbeatInterval }: ConsumerSettings): number {
  return Math.max(rebalanceTimeout - 2 * heartbeatInterval, rebalanceTimeout / 2);
}

export function topicsOf(offsets: readonly OffsetToCommit[]): Offsets['topics'] {
  const byPartition = new PartitionMap<string>();
  for (const committed of offsets) byPartition.set(committed, String(committed.offset));
  return groupByTopic(offsets).map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map((partition) => {
      return { partition, offset: byPartition.get({ topic, partition })! };
    }),
  }));
}
