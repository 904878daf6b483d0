/** One thing that is known about a group, and what to do about it. */
export interface Finding {
  /** A name for programs; it keeps its meaning. */
  readonly kind: string;
  /** 'problem': somebody should do something. 'notice': good to know. 'fine': this is as it should be. */
  readonly level: 'problem' | 'notice' | 'fine';
  /** Whole sentences, with the evidence. Times are in UTC, such as 14:03:12Z. */
  readonly text: string;
  /** The next step. Undefined if there is nothing to do. */
  readonly next?: string;
  /** A command line that belongs to the next step. */
  readonly command?: string;
  readonly atMs?: number;
  readonly memberId?: string;
  /** The partitions concerned, such as `topic/0`. */
  readonly partitions?: readonly string[];
}

const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
/** More partitions are counted instead of named. */
const NAMED_MAX = 4;

/** The time of day in UTC, and the date unless it is less than half a day away. Pages look for this form, and show local time. */
export function clockTime(ms: number, nowMs: number): string {
  const [date, time] = new Date(ms).toISOString().split('T') as [string, string];
  const shown = `${time.slice(0, 8)}Z`;
  return Math.abs(nowMs - ms) < DAY_MS / 2 ? shown : `${date} ${shown}`;
}

export function showDuration(ms: number): string {
  if (ms < 2 * MINUTE_MS) return `${Math.max(1, Math.round(ms / SECOND_MS))} s`;
  if (ms < 2 * HOUR_MS) return `${Math.round(ms / MINUTE_MS)} min`;
  if (ms < 2 * DAY_MS) return `${Math.round(ms / HOUR_MS)} h`;
  return `${Math.round(ms / DAY_MS)} days`;
}

export function showPartitions(names: readonly string[]): string {
  if (names.length > NAMED_MAX) {
    return `${names.slice(0, NAMED_MAX - 1).join(', ')} and ${names.length - NAMED_MAX + 1} more`;
  }
  return names.length < 2
    ? names.join('')
    : `${names.slice(0, -1).join(', ')} and ${names.at(-1)!}`;
}

/** `1 record`, `2,000 records`. */
export function counted(value: number, noun: string): string {
  return `${value.toLocaleString('en-US')} ${noun}${value === 1 ? '' : 's'}`;
}

/** `host` is an address as clients of groups have it, with a slash before it. */
export function memberAt(memberId: string, host: string | undefined): string {
  return host === undefined || host === ''
    ? `Member ${memberId}`
    : `Member ${memberId} on ${host.replace(/^\//, '')}`;
}
