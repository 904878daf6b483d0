/**
 * Deletes expired committed offsets. If `offsets.retention.minutes` is set, an offset expires when
 * it is older than that, and its group has also been empty for that long. The coordinator issues a
 * warning before it deletes a group's offsets.
 */
import { removeGroup } from './delete-groups.ts';
import type { Group } from './group.ts';
import type { CommittedPosition } from './group-image.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

const DAY_MS = 24 * 60 * 60 * 1000;

/**
 * Expires the offsets of an empty group. Returns false if work remains, so that the coordinator
 * must call this again.
 */
export function expireOffsets(step: CoordinatorStep, group: Group): boolean {
  if (!group.isEmpty || group.pendingCount > 0) return true;
  // Expire nothing while an open transaction has pending offset commits for this group.
  if (step.state.ahead.pending.hasGroup(group.id)) return true;
  const offsets = [...step.state.ahead.offsetsOf(group.id)];
  if (offsets.length === 0) {
    // The group has no offsets, so it can be removed. Wait for one retention check interval first,
    // in case a consumer is only restarting.
    const unusedMs = step.dateMs - group.stateSinceMs;
    if (unusedMs >= step.settings.offsetsRetentionCheckMs) removeGroup(step, group);
    return true;
  }
  if (!group.isExpiryAnnounced) {
    announce(step, group, offsets);
    return true;
  }
  const due = offsets.filter((offset) => expiryOf(step, group, offset) <= step.provenDateMs);
  const removed = removeSome(step, due);
  if (removed > 0) step.note({ kind: 'offsets-expired', groupId: group.id, offsets: removed });
  return removed === due.length;
}

/**
 * Warns that an empty group's committed offsets are about to expire. The warning comes one day
 * before the first offset expires. If the retention time is less than two days, the warning comes
 * halfway through the retention time.
 *
 * No offset is deleted without a warning. If an offset has already expired when the warning is
 * issued, the offset is kept until the next retention check.
 */
function announce(
  step: CoordinatorStep,
  group: Group,
  offsets: readonly CommittedPosition[],
): void {
  const warningMs = Math.min(DAY_MS, step.settings.offsetsRetentionMs / 2);
  const atMs = offsets.reduce(
    (first, offset) => Math.min(first, expiryOf(step, group, offset)),
    Number.POSITIVE_INFINITY,
  );
  if (atMs - warningMs > step.provenDateMs) return;
  group.isExpiryAnnounced = true;
  step.note({ kind: 'offsets-expire-soon', groupId: group.id, offsets: offsets.length, atMs });
}

function expiryOf(
  step: CoordinatorStep,
  group: Group,
  { committedAtMs }: CommittedPosition,
): number {
  const unusedSinceMs = Math.max(committedAtMs, group.stateSinceMs);
  const skippedMs = step.state.skippedSince(unusedSinceMs);
  return unusedSinceMs + skippedMs + step.settings.offsetsRetentionMs;
}

/**
 * Deletes the group's committed offsets for a topic. Returns false if the batch of tombstones is
 * full and more offsets remain.
 */
export function dropTopic(step: CoordinatorStep, group: Group, topic: string): boolean {
  for (const offset of step.state.ahead.keysOf(group.id, topic)) {
    if (step.isHalfFull) return false;
    step.removeOffset(offset);
  }
  return true;
}

function removeSome(step: CoordinatorStep, offsets: readonly CommittedPosition[]): number {
  let removed = 0;
  for (const offset of offsets) {
    if (step.isLong) break;
    step.removeOffset(offset);
    removed += 1;
  }
  return removed;
}
