import { DAY_MS } from '../../base/format-units.ts';
import type { WaitingKeys } from '../../model/commit-note.ts';

/** One observation about a group, and what to do about it. */
export interface Finding {
  /** A stable, machine-readable identifier. */
  readonly kind: string;
  /**
   * 'problem' needs action, 'notice' is informational, and 'fine' means that the group works as
   * expected.
   */
  readonly level: 'problem' | 'notice' | 'fine';
  /**
   * The description of the finding and its evidence, in complete sentences. Times are in UTC, such
   * as 14:03:12Z.
   */
  readonly text: string;
  /** The next step. Undefined if there is nothing to do. */
  readonly next?: string;
  /** A command that helps with the next step. */
  readonly command?: string;
  /** Set while a slow handler would look the same. `doctor` does not fail for such a finding. */
  readonly mayBeSlow?: true;
  readonly atMs?: number;
  readonly memberId?: string;
  /** The partitions concerned, such as `topic/0`. */
  readonly partitions?: readonly string[];
  /** Set for the kind `waiting-keys`. */
  readonly waitingKeys?: WaitingKeys & { readonly oldest: readonly NamedKey[] };
}

/** A waiting key that the caller may read, and the offset at which it waits. */
export interface NamedKey {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Decoded as UTF-8, and cut short if it is long. It may contain any character. */
  readonly key: string;
}

/**
 * The maximum number of partitions that a finding lists by name. Any further partitions are only
 * counted.
 */
const NAMED_MAX = 4;

/**
 * Formats the time of day in UTC, and adds the date unless the time is within half a day of now.
 * Console pages recognize this format and convert it to local time.
 */
export function clockTime(ms: number, nowMs: number): string {
  const [date, time] = new Date(ms).toISOString().split('T') as [string, string];
  const shown = `${time.slice(0, 8)}Z`;
  return Math.abs(nowMs - ms) < DAY_MS / 2 ? shown : `${date} ${shown}`;
}

export function showPartitions(names: readonly string[]): string {
  if (names.length > NAMED_MAX) {
    return `${names.slice(0, NAMED_MAX - 1).join(', ')} and ${names.length - NAMED_MAX + 1} more`;
  }
  return names.length < 2
    ? names.join('')
    : `${names.slice(0, -1).join(', ')} and ${names.at(-1)!}`;
}

/**
 * Formats a member as "Member ID on HOST". `host` is the client address as group descriptions
 * report it, with a leading slash.
 */
export function memberAt(memberId: string, host: string | undefined): string {
  return host === undefined || host === ''
    ? `Member ${memberId}`
    : `Member ${memberId} on ${host.replace(/^\//, '')}`;
}
