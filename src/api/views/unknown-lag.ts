/** Says what a list of groups lacks, in the same words for the commands and the console. */
import { countOf, showCount } from '../../base/format-units.ts';
import { GROUPS_TOPIC, showTopicPartition } from '../../model/topic-partition.ts';
import type { GroupListing, ListGroupsResponse } from '../group/requests.ts';
import { showPartitions } from './group-diagnostic-finding.ts';

export type ListedLag = Pick<GroupListing, 'groupId' | 'lag' | 'partialLag' | 'unknownPartitions'>;

/** False for a group that has no lag because it reads no partition. */
export function isLagUnknown({ lag, unknownPartitions }: ListedLag): boolean {
  return lag === undefined && unknownPartitions !== 0;
}

/** The lag of the partitions that could be measured. */
export function knownLag({ lag, partialLag }: ListedLag): number {
  return lag ?? partialLag ?? 0;
}

/** What to show in place of a total that is unknown. */
export function showPartialLag(partialLag: number | undefined): string {
  return partialLag ? `at least ${showCount(partialLag)}` : 'unknown';
}

export function unknownLagNotice(groups: readonly ListedLag[]): string | undefined {
  const names = groups.filter(isLagUnknown).map(({ groupId }) => groupId);
  if (names.length === 0) return undefined;
  return `The lag of ${countOf(names.length, 'group')} is not fully known: ${showPartitions(names)}.`;
}

export function unlistedNotice({
  unlisted = [],
}: Pick<ListGroupsResponse, 'unlisted'>): string | undefined {
  if (unlisted.length === 0) return undefined;
  const names = unlisted.map((partition) => showTopicPartition({ topic: GROUPS_TOPIC, partition }));
  return `The groups of ${showPartitions(names)} cannot be listed now, because no coordinator responds.`;
}
