/** Restores the offsets of consumer groups and share groups, as of the restore point. */
import type { Catalog, GroupOffsets } from '../../features/archive/format/catalog.ts';
import { mapConcurrently } from '../../features/archive/format/concurrency-limiter.ts';
import { countOf } from '../../base/format-units.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { isBrokerError } from '../connect/cluster-client.ts';
import type { ArchivedTopic, RestoreJob } from './restore-context.ts';

interface Offset extends TopicPartition {
  readonly offset: number;
  readonly metadata: string;
  /** The offset in the newest catalog. */
  readonly newest: number;
}

export interface GroupPlan extends Pick<GroupOffsets, 'groupId' | 'isShareGroup'> {
  readonly offsets: readonly Offset[];
}

const REWINDS_SHOWN_MAX = 20;
const GROUPS_AT_ONCE = 8;
const OFFSETS_PER_REQUEST = 100;
/**
 * The errors that mean that a group is in use: it has members, or its id belongs to a group of
 * another type.
 */
const IN_USE: ReadonlySet<string> = new Set([
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
  'NON_EMPTY_GROUP',
  'GROUP_ID_NOT_FOUND',
]);

/** Returns the groups that have offsets in these topics. */
export function planGroups(
  topics: readonly ArchivedTopic[],
  newest: Catalog,
  safe: Catalog,
): GroupPlan[] {
  const byId = new Map<string, ArchivedTopic>(topics.map((one) => [one.archived.topicId, one]));
  const safeGroups = new Map(safe.groups.map((group) => [group.groupId, group]));
  return newest.groups.flatMap((group) => {
    const earlier = new Map(safeGroups.get(group.groupId)?.offsets.map((one) => [keyOf(one), one]));
    const offsets = group.offsets.flatMap((latest): Offset[] => {
      const topic = byId.get(latest.topicId);
      if (topic === undefined) return [];
      const { partition } = latest;
      const { start = 0, end = 0 } = topic.heads[partition] ?? {};
      const clamp = (value: number): number => Math.min(Math.max(value, start), end);
      // Use the group's offset from the older catalog (`safe`), or the log start offset if that
      // catalog has none. But if the group was later rewound to a lower offset, use the offset from
      // the newest catalog.
      const { offset = start, metadata = '' } = earlier.get(keyOf(latest)) ?? {};
      const chosen = latest.offset <= offset ? latest : { offset, metadata };
      const clamped = { offset: clamp(chosen.offset), newest: clamp(latest.offset) };
      return [{ topic: topic.name, partition, metadata: chosen.metadata, ...clamped }];
    });
    return offsets.length === 0 ? [] : { ...group, offsets };
  });
}

export function warnOfRewinds({ warn }: RestoreJob, groups: readonly GroupPlan[]): void {
  const isRewound = ({ offset, newest }: Offset): boolean => offset < newest;
  const rewound = groups.filter(({ offsets }) => offsets.some(isRewound));
  for (const { groupId, offsets } of rewound.slice(0, REWINDS_SHOWN_MAX)) {
    const moves = offsets
      .filter(isRewound)
      .map((one) => `${showTopicPartition(one)} from ${one.newest} to ${one.offset}`);
    const more = moves.length > REWINDS_SHOWN_MAX ? ', and more' : '';
    warn(
      `The group ${groupId} goes back in ${moves.slice(0, REWINDS_SHOWN_MAX).join(', ')}${more}.`,
    );
  }
  if (rewound.length <= REWINDS_SHOWN_MAX) return;
  warn(`That affects ${countOf(rewound.length, 'group')} in all; --dry-run lists them.`);
}

/** Returns the number of groups whose offsets were restored. */
export async function restoreGroups(
  job: RestoreJob,
  groups: readonly GroupPlan[],
): Promise<number> {
  const restored = await mapConcurrently(groups, GROUPS_AT_ONCE, (group) => setOffsets(job, group));
  return restored.filter(Boolean).length;
}

function keyOf({ topicId, partition }: GroupOffsets['offsets'][number]): string {
  return `${topicId}/${partition}`;
}

async function setOffsets(
  { use, warn }: RestoreJob,
  { groupId, isShareGroup, offsets: all }: GroupPlan,
): Promise<boolean> {
  try {
    for (let first = 0; first < all.length; first += OFFSETS_PER_REQUEST) {
      const offsets = all.slice(first, first + OFFSETS_PER_REQUEST);
      await use(async (broker) => {
        const { partitions } = await (isShareGroup
          ? broker.share({ kind: 'set-offsets', groupId, partitions: offsets })
          : broker.group(
              { kind: 'commit-offsets', groupId, generationId: -1, memberId: '', offsets },
              { waitsForCoordinator: true },
            ));
        const error = partitions.find((one) => one.error !== undefined)?.error;
        if (error !== undefined)
          throw new BrokerError(typeof error === 'string' ? error : error.name);
      });
    }
    return true;
  } catch (error) {
    if (!isBrokerError(error) || !IN_USE.has(error.errorName)) throw error;
    const listed = all.map((one) => `${showTopicPartition(one)} at ${one.offset}`).join(', ');
    warn(`The group ${groupId} is in use, so its offsets were not restored: ${listed}.`);
    return false;
  }
}
