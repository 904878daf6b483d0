/**
 * All replicated state on a broker shares one limit (`stateBytesMax` in config/memory-shares.ts).
 * Each kind counts its entries at fixed costs (state-costs.ts), so that the same state has the same
 * size on every broker and after every restart.
 *
 * The largest kind is refused when the sum reaches the limit. Every other kind may add one reserve
 * for each kind that is larger, so one application's unused groups do not stop the others.
 */
import { showBytes } from '../base/format-units.ts';
import type { NodeId } from './ids.ts';

export const STATE_KINDS = {
  groups: {
    subject: 'consumer groups and their offsets',
    advice: 'delete unused groups, lower offsets.retention.minutes',
  },
  'share-groups': { subject: 'share groups', advice: 'delete unused share groups' },
  'transactional-ids': {
    subject: 'transactional IDs',
    advice: 'reuse transactional IDs, lower transactional.id.expiration.ms',
  },
  producers: { subject: 'idempotent producers', advice: 'reuse producers' },
  'idle-producers': {
    subject: 'idle producers',
    advice: 'reuse producers, lower producer.id.expiration.ms',
  },
  streams: { subject: 'durable streams', advice: 'delete streams' },
  'scheduled-records': { subject: 'scheduled records', advice: 'cancel scheduled records' },
  users: {
    subject: 'users, permissions, quotas and group configs',
    advice: 'delete those that are unused',
  },
  partitions: { subject: 'partitions', advice: 'delete topics, add brokers' },
} as const;

export type StateKind = keyof typeof STATE_KINDS;

export const STATE_KIND_NAMES = Object.keys(STATE_KINDS) as StateKind[];

export interface StateUsage {
  readonly bytesMax: number;
  /** A broker of another version may lack a kind. */
  readonly bytes: Readonly<Partial<Record<StateKind, number>>>;
}

export interface Addition {
  /** What the request adds, if that can be much. */
  readonly bytes?: number;
  /** True if it adds to a group or stream that exists. */
  readonly isGrowth?: boolean;
}

/** What the rules of a feature ask. Each method returns an error message, or undefined to admit. */
export interface StateLimit {
  /** Considers every broker, because followers hold the state too. */
  refusal(kind: StateKind, addition?: Addition): string | undefined;
  /** `count` includes the `added` replicas. */
  replicaRefusal(broker: NodeId, count: number, added: number): string | undefined;
}

const RESERVE_RATIO = 0.025;
const RESERVE_BYTES_MAX = 16 * 1024 * 1024;
/** Growth may use this many reserves, and partitions one more. */
const RESERVES_MAX = 6;
/** A kind below this part of the limit is never refused, even if the others are far above it. */
const FLOOR_RATIO = 1 / 64;
/** A new producer is usually an old one that has restarted, so only a flood of them has to wait. */
const PRODUCERS_FLOOR_RATIO = 1 / 2;

export function totalOf({ bytes }: StateUsage): number {
  return STATE_KIND_NAMES.reduce((sum, kind) => sum + (bytes[kind] ?? 0), 0);
}

export function largestKindOf({ bytes }: StateUsage): StateKind {
  return STATE_KIND_NAMES.reduce((a, b) => ((bytes[b] ?? 0) > (bytes[a] ?? 0) ? b : a));
}

export function hasRoom(usage: StateUsage, kind: StateKind, addition: Addition = {}): boolean {
  const { bytes, bytesMax } = usage;
  const { bytes: added = 0, isGrowth = false } = addition;
  const own = (bytes[kind] ?? 0) + added;
  if (own < bytesMax * (kind === 'producers' ? PRODUCERS_FLOOR_RATIO : FLOOR_RATIO)) return true;
  if (own >= bytesMax && !isGrowth) return false;
  const larger = STATE_KIND_NAMES.filter((other) => (bytes[other] ?? 0) > own).length;
  const reserves =
    kind === 'partitions' ? RESERVES_MAX + 1 : Math.min(isGrowth ? Infinity : larger, RESERVES_MAX);
  const reserveBytes = Math.min(bytesMax * RESERVE_RATIO, RESERVE_BYTES_MAX);
  const others = totalOf(usage) + added - own;
  // Stored state can be far above the limit, after an upgrade or with less memory.
  const counted = kind === 'partitions' ? Math.min(others, bytesMax) : others;
  return counted + own < bytesMax + reserves * reserveBytes;
}

export function adviceOn(kind: StateKind): string {
  return `${STATE_KINDS[kind].advice}, or give the broker more memory (memory.bytes)`;
}

/** Names the largest kind, with its size. */
export function showLargest(usage: StateUsage): string {
  const kind = largestKindOf(usage);
  return `${STATE_KINDS[kind].subject} take ${showBytes(usage.bytes[kind] ?? 0)}`;
}

export function refusalBy(
  broker: NodeId,
  usage: StateUsage,
  kind: StateKind,
  addition: Addition = {},
): string | undefined {
  if (hasRoom(usage, kind, addition)) return undefined;
  const bytes = { ...usage.bytes, [kind]: (usage.bytes[kind] ?? 0) + (addition.bytes ?? 0) };
  const largest = largestKindOf({ ...usage, bytes });
  const part = largest === kind ? 'they' : STATE_KINDS[largest].subject;
  return `Broker ${broker} has no memory for more ${STATE_KINDS[kind].subject}. Its limit for replicated state is ${showBytes(usage.bytesMax)}, and ${part} take the largest part; ${adviceOn(largest)}.`;
}
