/** The group offsets that a restore or a recovery may take from the catalogs without skipping records. */
import type { FinishedRanges } from '../../../api/share/requests.ts';
import type { Topic } from '../../../metadata/entities.ts';
import { decodeCommitNote } from '../../../model/commit-note.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import type { Catalog, GroupOffsets } from './catalog.ts';
import type { Head } from './partition-manifest.ts';

export interface TopicHeads {
  readonly archived: Topic;
  /** The topic's name in the target cluster. */
  readonly name: string;
  /** By partition. Empty for a topic that is excluded from the backup. */
  readonly heads: readonly Head[];
  /** Why a head is unusable, by partition. `heads` then has one without objects. */
  readonly headDamage: ReadonlyMap<number, string>;
}

export interface Offset extends TopicPartition {
  readonly offset: number;
  readonly metadata: string;
  readonly keyLimit?: string;
  readonly finished?: FinishedRanges | undefined;
  /** The offset in the newest catalog. */
  readonly newest: number;
}

export interface GroupPlan extends Pick<GroupOffsets, 'groupId' | 'isShareGroup'> {
  readonly offsets: readonly Offset[];
}

/** Returns the groups that have offsets in these topics. */
export function planGroups(
  topics: readonly TopicHeads[],
  newest: Catalog,
  safe: Catalog,
): GroupPlan[] {
  const byId = new Map<string, TopicHeads>(topics.map((one) => [one.archived.topicId, one]));
  const safeGroups = new Map(safe.groups.map((group) => [group.groupId, group]));
  return newest.groups.flatMap((group) => {
    const earlier = new Map(safeGroups.get(group.groupId)?.offsets.map((one) => [keyOf(one), one]));
    const offsets = group.offsets.flatMap((latest): Offset[] => {
      const topic = byId.get(latest.topicId);
      if (topic === undefined) return [];
      const { partition, keyLimit } = latest;
      const { start = 0, end = 0 } = topic.heads[partition] ?? {};
      const clamp = (value: number): number => Math.min(Math.max(value, start), end);
      // Use the group's offset from the older catalog (`safe`), or the log start offset if that
      // catalog has none. But if the group was later rewound to a lower offset, use the offset from
      // the newest catalog.
      const before = earlier.get(keyOf(latest));
      const offset = Math.min(latest.offset, before?.offset ?? start);
      const clamped = { offset: clamp(offset), newest: clamp(latest.offset) };
      const limit = keyLimit === undefined ? {} : { keyLimit };
      const finished = before ? finishedInBoth(before, latest).map(clamp) : [];
      const skipped = finished.length === 0 ? {} : { finished };
      return [
        {
          topic: topic.name,
          partition,
          metadata: metadataAt(offset, before, latest, end),
          ...clamped,
          ...limit,
          ...skipped,
        },
      ];
    });
    return offsets.length === 0 ? [] : { ...group, offsets };
  });
}

type ArchivedOffset = GroupOffsets['offsets'][number];

/**
 * A consumer's commit note calls later records finished. So it is taken only from the older
 * catalog, whose outputs are archived, and only if new records cannot get the offsets in it.
 */
function metadataAt(
  offset: number,
  older: ArchivedOffset | undefined,
  newer: ArchivedOffset,
  logEnd: number,
): string {
  if (newer.offset === offset && !decodeCommitNote(offset, newer.metadata)) return newer.metadata;
  if (older?.offset !== offset) return '';
  return (decodeCommitNote(offset, older.metadata)?.end ?? 0) > logEnd ? '' : older.metadata;
}

/**
 * The ranges after the lower start offset that are finished in both catalogs. A job that only the
 * newer one has finished may have lost its output, and one that only the older has was retried.
 */
function finishedInBoth(older: ArchivedOffset, newer: ArchivedOffset): FinishedRanges {
  const boundsOf = ({ offset, finished = [] }: ArchivedOffset) => [
    Math.min(older.offset, newer.offset),
    offset,
    ...finished,
  ];
  const [a, b] = [boundsOf(older), boundsOf(newer)];
  const both: number[] = [];
  for (let [i, j] = [0, 0]; i + 1 < a.length && j + 1 < b.length;) {
    const [first, end] = [Math.max(a[i]!, b[j]!), Math.min(a[i + 1]!, b[j + 1]!)];
    if (first < end) both.push(first, end);
    if (end === a[i + 1]) i += 2;
    else j += 2;
  }
  return both;
}

function keyOf({ topicId, partition }: ArchivedOffset): string {
  return `${topicId}/${partition}`;
}

/** A catalog's offsets are safe if this is empty: the archive then has what the groups wrote. */
export function unarchivedPartitions(
  { ends, transactions }: Catalog,
  topics: readonly TopicHeads[],
): string[] {
  const byId = new Map<string, TopicHeads>(topics.map((one) => [one.archived.topicId, one]));
  const names = [...ends, ...(transactions?.ends ?? [])].flatMap(({ topicId, offsets }) => {
    const topic = byId.get(topicId);
    if (topic === undefined || topic.heads.length === 0) return [];
    return offsets.flatMap((end, partition) =>
      !topic.headDamage.has(partition) && (end ?? Infinity) > (topic.heads[partition]?.end ?? 0)
        ? showTopicPartition({ topic: topic.name, partition })
        : [],
    );
  });
  return [...new Set(names)];
}
