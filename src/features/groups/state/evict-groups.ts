/**
 * Deletes the longest-idle groups (idle-groups.ts) when a limit is reached. The coordinator's own
 * limits are handled before the request that meets them, so that it is not refused. For the memory
 * limit, the broker that has reached it says how far to go (cluster/state-memory.ts).
 */
import type { CoordinatorStep } from './coordinator-step.ts';
import { removeGroup } from './delete-groups.ts';
import { idleGroupsOf, isIdle, type IdleGroup, type IdleRule } from './idle-groups.ts';

/** The part of a batch that eviction may fill. The request's own records need the rest. */
const BATCH_SHARE_MAX = 1 / 16;
/** The part of the state limit that is kept free for the records of a joining member. */
const HEADROOM_SHARE_MAX = 1 / 16;
/** A coordinator that is full of recent groups scans them at most this often. */
const SCAN_MS = 10_000;

export class GroupEviction {
  /** As of the last scan, with the longest idle last. A group may have been used since. */
  private candidates: IdleGroup[] = [];
  private scannedAtMs = -Infinity;
  private usedUntilMs: number | undefined;

  get hasWork(): boolean {
    return this.usedUntilMs !== undefined;
  }

  /** Call this before a request that may add to the state of `groupId`. */
  makeRoom(step: CoordinatorStep, groupId: string, mayCreate: boolean): void {
    const { groups, ahead } = step.state;
    const { groupsMax, stateBytesMax, memberBytesMax } = step.settings;
    const countMax = mayCreate && !groups.has(groupId) ? groupsMax : Infinity;
    const bytesMax = stateBytesMax - Math.min(memberBytesMax, HEADROOM_SHARE_MAX * stateBytesMax);
    while (groups.size >= countMax || ahead.sizeBytes >= bytesMax) {
      const next = this.next(step, groupId);
      if (next === undefined || !evict(step, next.groupId)) return;
    }
  }

  /** Makes `run` delete the idle groups that were last used at or before this date. */
  request(usedUntilMs: number): void {
    if (!this.hasWork) this.scannedAtMs = -Infinity;
    this.usedUntilMs = Math.max(usedUntilMs, this.usedUntilMs ?? usedUntilMs);
  }

  run(step: CoordinatorStep): void {
    while (this.usedUntilMs !== undefined) {
      const next = this.next(step, undefined);
      if (next === undefined || next.usedAtMs > this.usedUntilMs) this.usedUntilMs = undefined;
      else if (!evict(step, next.groupId)) return;
    }
  }

  private next(step: CoordinatorStep, spared: string | undefined): IdleGroup | undefined {
    const { settings, nowMs, provenDateMs: dateMs } = step;
    const { groups, ahead, skippedSince } = step.state;
    const rule: IdleRule = { settings, dateMs, skippedSince };
    if (nowMs - this.scannedAtMs >= Math.min(SCAN_MS, settings.offsetsRetentionCheckMs)) {
      this.candidates = idleGroupsOf(ahead, rule).toReversed();
      this.scannedAtMs = nowMs;
    }
    for (let next; (next = this.candidates.at(-1)); this.candidates.pop()) {
      const group = groups.get(next.groupId);
      // A member that is still joining has no record yet.
      if (!group?.isEmpty || group.pendingCount > 0 || group.id === spared) continue;
      if (isIdle(Math.max(ahead.usedAtMs(group.id), group.stateSinceMs), rule)) return next;
    }
    return undefined;
  }
}

/** Returns false if the batch has no room for all of the group's tombstones. A later step goes on. */
function evict(step: CoordinatorStep, groupId: string): boolean {
  const isFull = (): boolean =>
    step.isLong || step.bytesLeft <= (1 - BATCH_SHARE_MAX) * step.settings.batchBytesMax;
  if (isFull()) return false;
  const group = step.group(groupId)!;
  const keys = step.state.ahead.keysOf(groupId);
  let offsets = 0;
  for (; offsets < keys.length && !isFull(); offsets += 1) step.removeOffset(keys[offsets]!);
  if (offsets > 0) step.note({ kind: 'offsets-expired', groupId, offsets });
  if (offsets === keys.length) removeGroup(step, group);
  return offsets === keys.length;
}
