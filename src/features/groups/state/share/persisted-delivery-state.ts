/**
 * The delivery progress of one share group in one partition, as stored by the coordinator. It lists
 * only the unfinished records. So it stays small even if the group has moved far past one record
 * that is still unfinished.
 */
import { MalformedBytes } from '../../../../base/byte-reader.ts';
import { guarded } from '../../../../protocol/client-frame.ts';
import { flotilla } from '../../../../protocol/generated/delivery.js';
import type { FinishedRanges, OffsetRange, Removed } from '../../../../api/share/requests.ts';
import { plainBytes } from '../../../../base/bytes.ts';

const { DeliveryState } = flotilla.delivery.v1;

/** How an attempt ended without an acknowledgement: the lock expired, or the connection ended. */
export type UnacknowledgedEnd = 'lock' | 'connection';
const UNACKNOWLEDGED_ENDS = [undefined, 'lock', 'connection'] as const;

export interface Attempts {
  readonly attempts: number;
  /** How the last delivery attempt ended, if it ended without an acknowledgement. */
  readonly silence: UnacknowledgedEnd | undefined;
  /** The most recent failure reason that a member reported. */
  readonly reason: string | undefined;
  /** A retried dead letter becomes a dead letter again if it leaves the log unfinished. */
  readonly isRetried?: boolean | undefined;
}

/** A range of unfinished records. `attempts` counts only the delivery attempts that have ended. */
export interface StoredRange extends OffsetRange, Attempts {
  readonly isArchiving: boolean;
  /**
   * The member that holds the locks on these records. It is stored only if the member asked for its
   * locks to survive a leader change (the `keepsLocks` fetch option).
   */
  readonly memberId?: string | undefined;
  /** The remaining delay before the records are delivered again, counted from `writtenAtMs`. */
  readonly dueInMs?: number | undefined;
}

export interface StoredDelivery {
  /** Every record before this offset is finished, except those in `unfinished` and in pages. */
  readonly nextOffset: number;
  /** The ranges of unfinished records, in ascending offset order. */
  readonly unfinished: readonly StoredRange[];
  /** When this state was written, by the brokers' clocks. Set only if there are delays. */
  readonly writtenAtMs?: number | undefined;
  readonly removed?: Removed | undefined;
  /**
   * Set if there are records in pages (delay-pages.ts), so that the lag is known without reading
   * them. `startOffset` is that of the first unfinished record, in a page or not.
   */
  readonly paged?: { readonly count: number; readonly startOffset: number } | undefined;
  /** The pages by id. `encodePages` encodes them, and `encodeDelivery` everything else. */
  readonly pages?: ReadonlyMap<number, StoredDelivery> | undefined;
}

export interface EncodedPage {
  readonly id: number;
  /** Undefined if the page is empty, and must be deleted. */
  readonly state: Uint8Array | undefined;
}

/**
 * The maximum total length of the stored failure reasons. They are limited because every state
 * update writes all of them again. The reasons of records that are about to be dead-lettered are
 * stored first. Reasons that do not fit stay in memory only, and are lost when the leader changes.
 */
const REASONS_LENGTH_MAX = 16_000;
const PAGE_REASONS_LENGTH_MAX = 500;
/**
 * The limit on the total length of the stored member ids. It is enough for a thousand typical ids.
 * If a member's id does not fit, that member loses its record locks when the leader changes.
 */
const MEMBERS_LENGTH_MAX = 24_000;
/** A sanity limit for decoding, far above any value of share.partition.max.record.locks. */
const UNFINISHED_MAX = 1_000_000;
/** The most that a partition can have by default: 10,000 locks and 10,000 delayed records. */
const RESTORED_UNFINISHED_MAX = 20_000;

/**
 * Set `withReasons` to false to omit the failure reasons. That makes the encoded state much
 * smaller, which helps when the coordinator has reached its state size limit.
 */
export function encodeDelivery(stored: StoredDelivery, { withReasons = true } = {}): Uint8Array {
  return encode(stored, withReasons ? REASONS_LENGTH_MAX : 0);
}

export function encodePages({ pages }: StoredDelivery, { withReasons = true } = {}): EncodedPage[] {
  const reasonsLengthMax = withReasons ? PAGE_REASONS_LENGTH_MAX : 0;
  return Array.from(pages ?? [], ([id, page]) => ({
    id,
    state: page.unfinished.length === 0 ? undefined : encode(page, reasonsLengthMax),
  }));
}

/** Throws MalformedBytes. */
export function decodePages(pages: readonly EncodedPage[]): Map<number, StoredDelivery> {
  return new Map(pages.flatMap(({ id, state }) => (state ? [[id, decodeDelivery(state)]] : [])));
}

function encode(stored: StoredDelivery, reasonsLengthMax: number): Uint8Array {
  const { nextOffset, unfinished, removed, paged } = stored;
  const reasons = numbered(reasonsIn(unfinished), reasonsLengthMax);
  const members = numbered(
    unfinished.map(({ memberId }) => memberId),
    MEMBERS_LENGTH_MAX,
  );
  let end = 0;
  const ranges = unfinished.map((range) => {
    const skipped = range.firstOffset - end;
    end = range.lastOffset + 1;
    return {
      skipped,
      length: end - range.firstOffset,
      attempts: range.attempts,
      isArchiving: range.isArchiving,
      silence: UNACKNOWLEDGED_ENDS.indexOf(range.silence),
      reason: range.reason === undefined ? 0 : (reasons.get(range.reason) ?? 0),
      member: range.memberId === undefined ? null : (members.get(range.memberId) ?? null),
      dueInMs: range.dueInMs ?? null,
      isRetried: range.isRetried || null,
    };
  });
  const wire = {
    nextOffset,
    unfinished: ranges,
    reasons: [...reasons.keys()],
    members: [...members.keys()],
    writtenAtMs: hasDelays(unfinished) ? (stored.writtenAtMs ?? null) : null,
    removed: removed?.count ?? null,
    removedAtMs: removed?.atMs ?? null,
    paged: paged?.count ?? null,
    startOffset: paged?.startOffset ?? null,
  };
  return plainBytes(DeliveryState.encode(wire).finish());
}

/** Throws MalformedBytes if the bytes are not a valid delivery state. */
export function decodeDelivery(bytes: Uint8Array): StoredDelivery {
  const wire = guarded('the state of a share group', () => DeliveryState.decode(bytes));
  let end = 0;
  const unfinished = (wire.unfinished ?? []).map((range): StoredRange => {
    if (!range.length) throw new MalformedBytes('a range of unfinished records is empty');
    const firstOffset = end + (range.skipped ?? 0);
    end = firstOffset + range.length;
    return {
      firstOffset,
      lastOffset: end - 1,
      isArchiving: range.isArchiving ?? false,
      attempts: range.attempts ?? 0,
      silence: UNACKNOWLEDGED_ENDS[range.silence ?? 0],
      reason: wire.reasons?.[(range.reason ?? 0) - 1],
      memberId: wire.members?.[(range.member ?? 0) - 1],
      dueInMs: range.dueInMs || undefined,
      isRetried: range.isRetried || undefined,
    };
  });
  const nextOffset = wire.nextOffset ?? 0;
  if (end > nextOffset || countOf(unfinished) > UNFINISHED_MAX) {
    throw new MalformedBytes('the unfinished records of a share group are out of bounds');
  }
  const removed = wire.removed ? { count: wire.removed, atMs: wire.removedAtMs ?? 0 } : undefined;
  const writtenAtMs = (hasDelays(unfinished) && wire.writtenAtMs) || undefined;
  const paged = wire.paged ? { count: wire.paged, startOffset: wire.startOffset ?? 0 } : undefined;
  return { nextOffset, unfinished, writtenAtMs, removed, paged };
}

/** The first unfinished offset and the number of unfinished records, including those in pages. */
export function progressOf({ nextOffset, unfinished, paged }: StoredDelivery) {
  return {
    startOffset: paged?.startOffset ?? unfinished[0]?.firstOffset ?? nextOffset,
    nextOffset,
    unfinished: countOf(unfinished) + (paged?.count ?? 0),
  };
}

/** `stored` must include its pages. */
export function finishedIn(stored: StoredDelivery): FinishedRanges {
  const unfinished = unfinishedIn(stored);
  return unfinished.flatMap(({ lastOffset }, at) => {
    const end = unfinished[at + 1]?.firstOffset ?? stored.nextOffset;
    return lastOffset + 1 < end ? [lastOffset + 1, end] : [];
  });
}

export function unfinishedIn(stored: StoredDelivery): StoredRange[] {
  return [stored, ...(stored.pages?.values() ?? [])]
    .flatMap((part) => part.unfinished)
    .toSorted((a, b) => a.firstOffset - b.firstOffset);
}

/**
 * The state of a group that starts at `startOffset` and skips `finished`. It stops skipping at a
 * range that is out of order or follows too many unfinished records, which only repeats work.
 */
export function deliveryFrom(startOffset: number, finished: FinishedRanges = []): StoredDelivery {
  const unfinished: StoredRange[] = [];
  // A backup does not say which of them are retried dead letters.
  const fresh = {
    attempts: 0,
    silence: undefined,
    reason: undefined,
    isArchiving: false,
    isRetried: true,
  };
  let [nextOffset, count] = [startOffset, 0];
  for (let at = 0; at + 1 < finished.length; at += 2) {
    const [first, end] = [finished[at]!, finished[at + 1]!];
    if (first === end) continue;
    count += first - nextOffset;
    if (first < nextOffset || end < first || count > RESTORED_UNFINISHED_MAX) break;
    if (first > nextOffset)
      unfinished.push({ ...fresh, firstOffset: nextOffset, lastOffset: first - 1 });
    nextOffset = end;
  }
  return { nextOffset, unfinished };
}

function hasDelays(ranges: readonly StoredRange[]): boolean {
  return ranges.some(({ dueInMs }) => dueInMs !== undefined);
}

function countOf(ranges: readonly OffsetRange[]): number {
  return ranges.reduce((sum, range) => sum + range.lastOffset - range.firstOffset + 1, 0);
}

/** A human-readable failure reason, which also goes into the dead letter. */
export function reasonFor({ silence, reason }: Omit<Attempts, 'attempts'>): string | undefined {
  if (silence === undefined) return reason;
  const what =
    silence === 'lock'
      ? 'The lock ran out without an acknowledgement.'
      : 'The member went away without an acknowledgement.';
  return reason === undefined ? what : `${what} An earlier attempt failed with: ${reason}`;
}

/**
 * Lists the failure reasons of the records, starting with those that are waiting to be written to
 * the dead-letter topic.
 */
function reasonsIn(unfinished: readonly StoredRange[]): (string | undefined)[] {
  return [true, false].flatMap((isWanted) =>
    unfinished.filter(({ isArchiving }) => isArchiving === isWanted).map(({ reason }) => reason),
  );
}

/**
 * Assigns a number, starting at 1, to each distinct string. Stops when the total length of the
 * strings would exceed `lengthMax`.
 */
function numbered(
  texts: readonly (string | undefined)[],
  lengthMax: number,
): ReadonlyMap<string, number> {
  const numbers = new Map<string, number>();
  let left = lengthMax;
  for (const text of texts) {
    if (text === undefined || numbers.has(text)) continue;
    left -= text.length;
    if (left < 0) break;
    numbers.set(text, numbers.size + 1);
  }
  return numbers;
}
