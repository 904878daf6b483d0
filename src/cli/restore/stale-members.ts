/**
 * A member of the classic protocol knows its topics only by name. If it has read a topic that had the
 * restored one's name in between, it keeps its position from there, and commits that over the
 * restored offset. Removing it from its group makes it join again and fetch the offset.
 */
import type { GroupDescription, GroupMemberDescription } from '../../api/group/requests.ts';
import { countOf } from '../../base/format-units.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { GroupPlan } from '../../features/archive/format/safe-offsets.ts';
import { assignedPartitions } from '../../features/groups/state/decode-member-metadata.ts';
import type { RestoreJob } from './restore-context.ts';

/** Two heartbeats of a client with default settings. A dead member must not keep the topic closed. */
const REJOIN_MS_MAX = 7000;
const POLL_MS = 250;
const GROUPS_AT_ONCE = 8;

/**
 * Returns a function that waits until the members are back. Call it before the topic is opened,
 * because they read from their old positions until they notice their removal.
 */
export async function removeStaleMembers(
  job: RestoreJob,
  groups: readonly GroupPlan[],
  topic: string,
): Promise<() => Promise<void>> {
  // A group shows no assignments during a rebalance.
  const isStale = (
    { details, assignment }: GroupMemberDescription,
    { state }: GroupDescription,
  ): boolean =>
    details?.isClassic !== false &&
    (state !== 'Stable' || assignedPartitions(assignment).some((tp) => tp.topic === topic));
  const sizes = new Map<string, number>();
  await mapConcurrently(groups, GROUPS_AT_ONCE, async ({ groupId, isShareGroup }) => {
    if (isShareGroup) return;
    const group = await describe(job, groupId);
    const all = group.members;
    const members = all
      .filter((one) => isStale(one, group))
      .map(({ memberId, groupInstanceId }) => ({
        memberId,
        ...(groupInstanceId !== undefined && { groupInstanceId }),
        reason: `${topic} is being restored`,
      }));
    if (members.length === 0) return;
    await job.use((broker) => broker.group({ kind: 'leave', groupId, members }));
    sizes.set(groupId, all.length);
  });
  if (sizes.size > 0)
    job.warn(
      `The members of ${countOf(sizes.size, 'group')} must join again. ${topic} stays closed until then, for up to ${REJOIN_MS_MAX / 1000} s.`,
    );
  const deadlineMs = job.now() + REJOIN_MS_MAX;
  return async () => {
    for (const [groupId, size] of sizes) {
      let missing: number;
      while (
        (missing = size - (await describe(job, groupId)).members.length) > 0 &&
        job.now() < deadlineMs
      )
        await job.sleep(POLL_MS);
      if (missing <= 0) continue;
      job.warn(
        `${countOf(missing, 'member')} of the group ${groupId} had to join again, and did not do so in time. They may repeat records.`,
      );
    }
  };
}

async function describe({ use }: RestoreJob, groupId: string): Promise<GroupDescription> {
  const { groups } = await use((broker) => broker.group({ kind: 'describe', groupIds: [groupId] }));
  return groups[0]!;
}
