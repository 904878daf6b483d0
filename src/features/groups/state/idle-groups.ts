/**
 * A consumer group is idle once it has had no member and no commit for seven days. It keeps its
 * offsets, but makes room when a limit is reached (evict-groups.ts).
 */
import type { GroupSettings } from './coordinator-settings.ts';
import type { GroupImage } from './group-image.ts';

export interface IdleGroup {
  readonly groupId: string;
  readonly usedAtMs: number;
}

export interface IdleRule {
  readonly settings: Pick<GroupSettings, 'offsetsRetentionMs'>;
  readonly dateMs: number;
  /** The time that the wall clock has skipped since a date. It does not count as idle time. */
  readonly skippedSince: (dateMs: number) => number;
}

const IDLE_MS_MIN = 7 * 24 * 60 * 60 * 1000;

/** The longest idle comes first. */
export function idleGroupsOf(image: GroupImage, rule: IdleRule): IdleGroup[] {
  if (rule.settings.offsetsRetentionMs !== Infinity) return [];
  return Array.from(image.groupIds, (groupId) => ({ groupId, usedAtMs: image.usedAtMs(groupId) }))
    .filter(({ usedAtMs }) => isIdle(usedAtMs, rule))
    .toSorted((a, b) => a.usedAtMs - b.usedAtMs);
}

/** If someone has set a retention, offsets stay for that long, and then expire. */
export function isIdle(usedAtMs: number, { settings, dateMs, skippedSince }: IdleRule): boolean {
  if (settings.offsetsRetentionMs !== Infinity || dateMs - usedAtMs < IDLE_MS_MIN) return false;
  return dateMs - usedAtMs - skippedSince(usedAtMs) >= IDLE_MS_MIN;
}
