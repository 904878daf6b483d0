/**
 * Deletes the offsets of unused groups, after a warning. An offset expires
 * offsets.retention.minutes after its commit, but not before its group has been empty for that
 * long.
 */
import { removeGroup } from './delete-groups.ts';
import type { Group } from './group.ts';
import type { CommittedPosition } from './image.ts';
import type { Turn } from './turn.ts';

const DAY_MS = 24 * 60 * 60 * 1000;

/** Returns false if the group has more work left for the next turn. */
export function expireOffsets(turn: Turn, group: Group): boolean {
  if (!group.isEmpty || group.pendingCount > 0) return true;
  // An open transaction has pending offsets for this group.
  if (turn.state.ahead.pending.hasGroup(group.id)) return true;
  const offsets = [...turn.state.ahead.offsetsOf(group.id)];
  if (offsets.length === 0) {
    // Only the generation is left, and it is no longer needed. Keep it for a while in case a
    // consumer is just restarting.
    const unusedMs = turn.dateMs - group.stateSinceMs;
    if (unusedMs >= turn.settings.offsetsRetentionCheckMs) removeGroup(turn, group);
    return true;
  }
  if (!group.isExpiryAnnounced) {
    announce(turn, group, offsets);
    return true;
  }
  const due = offsets.filter((offset) => expiryOf(turn, group, offset) <= turn.provenDateMs);
  const removed = removeSome(turn, due);
  if (removed > 0) turn.note({ kind: 'offsets-expired', groupId: group.id, offsets: removed });
  return removed === due.length;
}

/**
 * Warns several checks before the first offset expires, or one check before if the retention time
 * has already passed.
 */
function announce(turn: Turn, group: Group, offsets: readonly CommittedPosition[]): void {
  const warningMs = Math.min(DAY_MS, turn.settings.offsetsRetentionMs / 2);
  const atMs = offsets.reduce(
    (first, offset) => Math.min(first, expiryOf(turn, group, offset)),
    Number.POSITIVE_INFINITY,
  );
  if (atMs - warningMs > turn.provenDateMs) return;
  group.isExpiryAnnounced = true;
  turn.note({ kind: 'offsets-expire-soon', groupId: group.id, offsets: offsets.length, atMs });
}

function expiryOf(turn: Turn, group: Group, { committedAtMs }: CommittedPosition): number {
  const unusedSinceMs = Math.max(committedAtMs, group.stateSinceMs);
  const skippedMs = turn.state.skippedSince(unusedSinceMs);
  return unusedSinceMs + skippedMs + turn.settings.offsetsRetentionMs;
}

/** Returns false if the batch is full and the group has more offsets to delete. */
export function dropTopic(turn: Turn, group: Group, topic: string): boolean {
  for (const offset of turn.state.ahead.keysOf(group.id, topic)) {
    if (turn.isHalfFull) return false;
    turn.removeOffset(offset);
  }
  return true;
}

function removeSome(turn: Turn, offsets: readonly CommittedPosition[]): number {
  let removed = 0;
  for (const offset of offsets) {
    if (turn.isLong) break;
    turn.removeOffset(offset);
    removed += 1;
  }
  return removed;
}
