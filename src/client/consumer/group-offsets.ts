/** Fetches and commits offsets for a group member. Shared by both group protocols. */
import { itemError } from '../../api/group/item-error.ts';
import type { CommittedOffset, MemberIdentity, OffsetToCommit } from '../../api/group/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { KafkaJSError } from '../errors.ts';
import { optionalDuration, optionalNumber, warnOfNaN } from '../parse-numbers.ts';
import type { Offsets } from '../types/producer.ts';
import { OffsetCommitter, type OffsetCommitterOptions } from './offset-committer.ts';
import type { ConsumerSettings } from './consumer-context.ts';
import type { PartitionStart } from './owned-partitions.ts';
import { typeOf } from './kafka-error-name.ts';
import type { OwnershipOptions } from './partition-assignment-interface.ts';
import { groupByTopic, TopicPartitionMap } from './topic-partition-map.ts';
import type { Positions } from './positions.ts';

/**
 * The default interval between offset commits. The consumer commits even while it is partway
 * through a batch. A batch can take minutes to process, and all that work would otherwise be
 * repeated after a crash.
 */
const COMMIT_INTERVAL_MS = 1000;
/** At the end of a log, a commit after every batch would double the number of synced writes. */
const COMMIT_PACE_MS = 100;
/**
 * How long a consumer waits for its final commit in a rebalance. A stopping consumer has a shorter
 * limit (shutdown-deadline.ts).
 */
const LAST_COMMIT_MS_MAX = 10_000;
/**
 * The delay between attempts to fetch committed offsets that an open transaction could still
 * change. It can be short, because the coordinator itself waits for the transaction before it
 * responds.
 */
const UNSTABLE_PAUSE_MS = 100;
const CONFIRM_PAUSE_MS = 1000;

export class GroupOffsets {
  private readonly options: OwnershipOptions;
  private readonly intervalMs: number | undefined;
  private readonly threshold: number | undefined;

  constructor(options: OwnershipOptions) {
    this.options = options;
    const { run, context } = options;
    warnOfNaN(context.logger, run);
    this.threshold = optionalNumber(run, 'autoCommitThreshold', undefined);
    const usualMs = this.threshold === undefined ? COMMIT_INTERVAL_MS : undefined;
    this.intervalMs = optionalDuration(run, 'autoCommitInterval', usualMs);
  }

  /**
   * Fetches the committed offsets, and returns the position at which to start reading each
   * partition.
   *
   * If `isWanted` returns false, this method stops trying to fetch the offsets. The returned
   * positions then ignore the committed offsets, so the caller must discard them.
   */
  async fetch(partitions: TopicPartition[], isWanted: () => boolean): Promise<PartitionStart[]> {
    if (partitions.length === 0) return [];
    const offsets = await this.stableOffsets(partitions, isWanted);
    const byPartition = new TopicPartitionMap<CommittedOffset>();
    for (const committed of offsets) byPartition.set(committed, committed);
    return partitions.map((tp) => {
      const { offset, leaderEpoch, metadata: note = '', topicId } = byPartition.get(tp) ?? {};
      if (offset === undefined) return { tp, start: this.options.host.topics.startOf(tp.topic) };
      const epoch = leaderEpoch === undefined ? {} : { lastEpoch: leaderEpoch as Term };
      return { tp, start: { offset, ...epoch }, committed: offset, note, topicId };
    });
  }

  /**
   * Applies pending seeks: a partition that has one starts at the seek target instead of its
   * committed offset. After starting to consume the partitions, call the returned `noteSeeks` to
   * record the seek targets as the consumer's positions.
   */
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
    { commit, failed }: Pick<OffsetCommitterOptions, 'commit' | 'failed'>,
  ): OffsetCommitter {
    // The default applies only to `undefined`. As in kafkajs, `autoCommit: null` means false.
    const { autoCommit = true, autoCommitInterval } = this.options.run;
    const isExplicit = (autoCommitInterval ?? this.threshold) !== undefined;
    return new OffsetCommitter({
      clock: this.options.context.platform.clock,
      positions,
      isAutomatic: autoCommit,
      intervalMs: this.intervalMs,
      threshold: this.threshold,
      paceMs: isExplicit ? 0 : COMMIT_PACE_MS,
      commit: (offsets, mayWait) =>
        commit(offsets, mayWait).catch((error: unknown) => {
          // The commit metadata lists the records that are already processed, and may exceed the
          // broker's size limit. That list only avoids repeated work after a crash, so commit
          // without it.
          if (typeOf(error) !== 'OFFSET_METADATA_TOO_LARGE') throw error;
          return commit(
            offsets.map((one) => ({ ...one, metadata: '' })),
            false,
          );
        }),
      // A read of offsets confirms leadership, and that Raft step also sends the held commit.
      hurry: (partitions) => {
        const request = {
          kind: 'fetch-offsets',
          groupId: this.options.config.groupId!,
          partitions,
        } as const;
        this.options.context.cluster
          .request('OffsetFetch', (broker) => broker.group(request), { retry: false })
          .catch(() => undefined);
      },
      failed,
    });
  }

  /**
   * Commits the offsets. Each attempt calls `member` to get the member's current identity, because
   * the partitions may have moved to another member before a retry.
   */
  async send(
    offsets: readonly OffsetToCommit[],
    member: () => MemberIdentity | undefined,
    mayWait = false,
  ): Promise<void> {
    const { cluster, emitter } = this.options.context;
    let identity: MemberIdentity | undefined;
    const commit = async (broker: FlotillaConnection): Promise<void> => {
      identity = member();
      if (identity === undefined) {
        throw new BrokerError(
          'ILLEGAL_GENERATION',
          'The generation has ended; the offsets were not committed.',
        );
      }
      const response = await broker.group<'commit-offsets'>({
        kind: 'commit-offsets',
        ...identity,
        offsets,
        mayWait,
      });
      const rejected = response.partitions.find(({ error }) => error !== undefined);
      if (rejected) throw itemError(rejected.error!, 'read', rejected.topic);
    };
    const repeat = (via: Cluster, original: Promise<void>) => this.confirm(offsets, via, original);
    await this.options.host.deadline.run((signal) =>
      cluster.request('OffsetCommit', commit, { signal, repeat }),
    );
    const { groupId, memberId, generationId: groupGenerationId } = identity!;
    const payload = { groupId, memberId, groupGenerationId, topics: topicsOf(offsets) };
    emitter.emit('consumer.commit_offsets', payload);
  }

  /**
   * Ends a commit whose response waits behind records, once the coordinator shows its offsets. A
   * second copy could overtake the first, which would then overwrite a later commit.
   */
  private async confirm(
    offsets: readonly OffsetToCommit[],
    via: Cluster,
    original: Promise<void>,
  ): Promise<void> {
    const groupId = this.options.config.groupId!;
    const request = {
      kind: 'fetch-offsets',
      groupId,
      partitions: offsets,
      keepsZero: true,
    } as const;
    const isStored = async (broker: FlotillaConnection): Promise<boolean> => {
      const stored = new TopicPartitionMap<CommittedOffset>();
      for (const one of (await broker.group<'fetch-offsets'>(request)).offsets)
        stored.set(one, one);
      return offsets.every((one) => {
        const { offset, metadata } = stored.get(one) ?? {};
        return offset === one.offset && metadata === one.metadata;
      });
    };
    const answered = original.then(() => true);
    for (;;) {
      const fetched = via.request('OffsetFetch', isStored, { retry: false }).catch(() => false);
      if (await Promise.race([answered, fetched])) return;
      if (await withTimeout(via.options.platform.clock, CONFIRM_PAUSE_MS, answered, () => false))
        return;
    }
  }

  /**
   * Waits a limited time for the final commit before partitions move to another member. Never
   * rejects.
   */
  async lastCommit(commit: Promise<void>): Promise<void> {
    const { logger, platform, cluster } = this.options.context;
    const msMax = Math.min(cluster.options.requestTimeoutMs, LAST_COMMIT_MS_MAX);
    await withTimeout(platform.clock, msMax, commit, () => {
      throw new KafkaJSError('No broker confirmed the commit in time.');
    }).catch((error: unknown) => logger.warn('Could not commit offsets', { error: String(error) }));
  }

  /**
   * Fetches the committed offsets, and waits while an open transaction has pending offsets for
   * these partitions. Starting from the older committed offset would repeat that transaction's
   * work.
   */
  private async stableOffsets(
    partitions: TopicPartition[],
    isWanted: () => boolean,
  ): Promise<readonly CommittedOffset[]> {
    const groupId = this.options.config.groupId!;
    const { cluster, logger, platform, settings } = this.options.context;
    const exact = settings.gapPolicy === 'continue' && ({ keepsZero: true } as const);
    for (let isFirst = true; isWanted(); isFirst = false) {
      const { offsets } = await cluster.request('OffsetFetch', (broker) =>
        broker.group<'fetch-offsets'>({ kind: 'fetch-offsets', groupId, partitions, ...exact }),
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
 * How long handlers may keep running after their partitions are revoked. The consumer must finish
 * within `rebalanceTimeout`. Two heartbeat intervals are subtracted from that: one because the
 * consumer may learn of the rebalance that late, and one for the final offset commit. The result is
 * at least half of `rebalanceTimeout`.
 */
export function revokeTimeoutMs({ rebalanceTimeout, heartbeatInterval }: ConsumerSettings): number {
  return Math.max(rebalanceTimeout - 2 * heartbeatInterval, rebalanceTimeout / 2);
}

export function topicsOf(offsets: readonly OffsetToCommit[]): Offsets['topics'] {
  const byPartition = new TopicPartitionMap<string>();
  for (const committed of offsets) byPartition.set(committed, String(committed.offset));
  return groupByTopic(offsets).map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map((partition) => {
      return { partition, offset: byPartition.get({ topic, partition })! };
    }),
  }));
}
