/**
 * The lag of the groups that this broker coordinates, for its metrics. Idle groups are left out:
 * their lag would grow for ever, keep alerts firing, and displace the groups that are in use.
 */
import { retryDelayOf } from '../../model/retry-topic.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import type { LogEnds } from '../../cluster/replicas/log-ends.ts';
import type { EmptyTails } from './empty-tails.ts';
import { RecordAgeEstimator } from './record-age-estimator.ts';
import type { GroupShard } from './group-shard.ts';
import type { GroupRouter } from './group-router.ts';
import type { IdleGroupUsage } from './idle-group-usage.ts';
import type { RetryTopics } from './retry-topics.ts';
import { lagAt, sharePositionsOf, type Delivered } from './share-group-lag.ts';
import {
  countUncommitted,
  uncommittedPartitions,
  type PartitionCountOf,
} from './uncommitted-partitions.ts';

export interface GroupLag extends TopicPartition {
  readonly groupId: string;
  readonly records: number;
  /** The records whose retry is not due yet. Undefined where there can be none. */
  readonly delayed: number | undefined;
  /** The age of the first record that the group has not committed. */
  readonly seconds: number;
}

export interface GroupLags {
  readonly shown: readonly GroupLag[];
  /** The number of entries left out of `shown`, including those whose lag is unknown. */
  readonly omitted: number;
}

/**
 * The maximum number of (group, partition) lag values that are reported. The highest ones are kept.
 */
const SHOWN_MAX = 10_000;
/**
 * The maximum number of (group, partition) pairs without a committed offset that are examined, so
 * that a metrics scrape does not block the broker.
 */
const UNCOMMITTED_MAX = 50_000;

interface GroupLagModules {
  readonly logs: LogEnds;
  readonly tails: Pick<EmptyTails, 'lag'>;
  readonly retries: Pick<RetryTopics, 'dueEnd' | 'ofSources'>;
  readonly idle: Pick<IdleGroupUsage, 'of'>;
  readonly clock: Clock;
  /** The cluster's time. */
  readonly date: () => number;
  readonly partitionCountOf: PartitionCountOf;
}

export class GroupLagView {
  private readonly partitionCountOf: PartitionCountOf;
  private readonly groups: GroupRouter;
  private readonly logs: LogEnds;
  private readonly tails: Pick<EmptyTails, 'lag'>;
  private readonly retries: Pick<RetryTopics, 'dueEnd' | 'ofSources'>;
  private readonly idle: Pick<IdleGroupUsage, 'of'>;
  private readonly clock: Clock;
  private readonly date: () => number;
  private readonly times = new RecordAgeEstimator(SHOWN_MAX);
  private lags: GroupLags | undefined;

  constructor(groups: GroupRouter, modules: GroupLagModules) {
    const { logs, tails, retries, clock, partitionCountOf } = modules;
    this.retries = retries;
    this.idle = modules.idle;
    this.partitionCountOf = partitionCountOf;
    this.groups = groups;
    this.logs = logs;
    this.tails = tails;
    this.clock = clock;
    this.date = modules.date;
  }

  /** The result is cached briefly, so that all gauges of one scrape see the same values. */
  read(): GroupLags {
    if (this.lags === undefined) {
      this.lags = this.measure();
      this.clock.setTimer(0, () => (this.lags = undefined));
    }
    return this.lags;
  }

  private measure(): GroupLags {
    const nowMs = this.clock.monotonic();
    const found: (Position & Record<'offset' | 'records' | 'end', number>)[] = [];
    const endOf: LogEnds['get'] = (tp, end) => this.logs.watch(tp, end);
    const log = { tails: this.tails, retries: this.retries, endOf };
    // Many groups read the same partitions.
    const endsByTopic = new Map<string, (number | undefined)[]>();
    let omitted = 0;
    /** A lag up to this one is not among the highest. */
    let threshold = -Infinity;
    const keepHighest = (): void => {
      found.sort((a, b) => b.records - a.records);
      omitted += found.splice(SHOWN_MAX).length;
      threshold = found.at(-1)!.records;
    };
    const examine = (position: Position): void => {
      const ends = endsByTopic.getOrInsertComputed(position.topic, () => []);
      // If the group has no committed offset, count its lag from the log start offset. The broker
      // cannot know whether the client started at the earliest or the latest offset.
      const offset = position.offset ?? endOf(position, 'earliest');
      const end = (ends[position.partition] ??= endOf(position, 'latest'));
      if (end === undefined || offset === undefined || end - offset <= threshold) {
        if (position.partition < this.partitionCountOf(position.topic)) omitted += 1;
        return;
      }
      found.push({
        ...position,
        offset,
        records: lagAt(position, { from: offset, end }, { ...log, groupId: position.groupId }),
        end,
      });
      if (found.length >= 2 * SHOWN_MAX) keepHighest();
    };
    for (const position of storedPositions(this.groups, this.idle, this.date)) examine(position);
    // Next, compute the lag of the partitions that have no committed offset. There can be many of
    // them, so they come last and have their own limit. For example, if a group has committed to
    // only one partition of a 1,000-partition topic, the other 999 are all checked here.
    let remaining = UNCOMMITTED_MAX;
    for (const shard of this.groups.runtime.shards) {
      const { activeCoordinator, image } = shard;
      if (activeCoordinator === undefined) continue;
      const { partitionCountOf, retries } = this;
      const sources = { image, activeCoordinator, partitionCountOf, retries };
      for (const groupId of groupsInUse(shard, this.idle)) {
        if (remaining <= 0) {
          omitted += countUncommitted(groupId, sources);
          continue;
        }
        for (const tp of uncommittedPartitions(groupId, sources)) {
          remaining -= 1;
          examine({ ...tp, groupId, offset: undefined });
        }
      }
    }
    if (found.length > SHOWN_MAX) keepHighest();
    const shown = found.map(({ groupId, topic, partition, offset, records, end, delivered }) => {
      const name = showTopicPartition({ topic, partition });
      this.times.record(name, Math.max(offset, end), nowMs);
      // A retry is late only by the time since it became due.
      const delayMs = retryDelayOf(groupId, topic);
      const ageMs =
        this.times.ageMs(name, delivered?.waitingOffset ?? offset, nowMs) - (delayMs ?? 0);
      const seconds = records === 0 ? 0 : Math.max(ageMs, delivered?.overdueMs ?? 0) / 1000;
      const delayed = delivered?.delayed ?? (delayMs && Math.max(end - offset - records, 0));
      return { groupId, topic, partition, records, delayed, seconds };
    });
    return { shown, omitted };
  }
}

interface Position extends TopicPartition, Delivered {
  readonly groupId: string;
  /** The group's committed offset, or undefined if it has none in this partition. */
  readonly offset: number | undefined;
}

function groupsInUse(shard: GroupShard, idle: GroupLagModules['idle']): string[] {
  const { groupIds: idleIds } = idle.of(shard);
  return [...shard.image.groupIds].filter((groupId) => !idleIds.has(groupId));
}

/** Yields the committed offsets of consumer groups and the positions of share groups. */
function* storedPositions(
  groups: GroupRouter,
  idle: GroupLagModules['idle'],
  date: () => number,
): Generator<Position, void, undefined> {
  for (const shard of groups.runtime.shards) {
    const { activeCoordinator, image } = shard;
    if (activeCoordinator === undefined) continue;
    for (const groupId of groupsInUse(shard, idle)) yield* image.offsetsOf(groupId);
    for (const groupId of image.shares.groupIds) {
      for (const position of sharePositionsOf(image.shares, groupId, date))
        yield { ...position, groupId };
    }
  }
}
