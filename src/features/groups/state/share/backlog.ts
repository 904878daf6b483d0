/**
 * Tells the unfinished records that could run now from those that wait for a retry. It needs only
 * the stored state, so it also works while no member fetches.
 */
import { decodeDelivery, progressOf, type EncodedPage } from './persisted-delivery-state.ts';

export interface Backlog {
  readonly startOffset: number;
  readonly nextOffset: number;
  readonly unfinished: number;
  /** How many of the unfinished records are not due yet. */
  readonly delayed: number;
  /** How long the oldest due retry has been due. */
  readonly overdueMs: number;
  /** The first record that waits for a member, and has no due time. */
  readonly waitingOffset: number;
}

interface Summary {
  readonly progress: ReturnType<typeof progressOf>;
  readonly retries: readonly { readonly dueMs: number; readonly count: number }[];
  readonly waitingOffset: number;
}

/** Every write creates a new byte array, so this cache is never stale. */
const summaries = new WeakMap<Uint8Array, Summary>();

/** `date` returns the cluster's time. It is called only if there are delays. */
export function backlogOf(
  state: Uint8Array,
  pages: readonly EncodedPage[],
  date: () => number,
): Backlog {
  const own = summaryOf(state, false);
  const parts = [own, ...pages.map((page) => summaryOf(page.state!, true))];
  let [delayed, overdueMs, waitingOffset] = [0, 0, own.progress.nextOffset];
  let nowMs: number | undefined;
  for (const part of parts) {
    waitingOffset = Math.min(waitingOffset, part.waitingOffset);
    for (const { dueMs, count } of part.retries) {
      nowMs ??= date();
      if (dueMs > nowMs) delayed += count;
      else overdueMs = Math.max(overdueMs, nowMs - dueMs);
    }
  }
  return { ...own.progress, delayed, overdueMs, waitingOffset };
}

/** Groups a share group's stored pages by partition key. */
export function pagesByPartition(
  pages: ReadonlyMap<string, { readonly state: Uint8Array }>,
): Map<string, EncodedPage[]> {
  const byPartition = new Map<string, EncodedPage[]>();
  for (const [name, { state }] of pages) {
    const slash = name.lastIndexOf('/');
    const key = name.slice(0, slash);
    if (!byPartition.has(key)) byPartition.set(key, []);
    byPartition.get(key)!.push({ id: Number(name.slice(slash + 1)), state });
  }
  return byPartition;
}

function summaryOf(bytes: Uint8Array, isPage: boolean): Summary {
  const known = summaries.get(bytes);
  if (known !== undefined) return known;
  const stored = decodeDelivery(bytes);
  const { writtenAtMs } = stored;
  const retries = [];
  let waitingOffset = Infinity;
  for (const { firstOffset, lastOffset, dueInMs, memberId } of stored.unfinished) {
    // A page keeps no due time for the retries that were already due when it was written.
    if (writtenAtMs !== undefined && (isPage || dueInMs !== undefined)) {
      retries.push({ dueMs: writtenAtMs + (dueInMs ?? 0), count: lastOffset - firstOffset + 1 });
    } else if (memberId === undefined) waitingOffset = Math.min(waitingOffset, firstOffset);
  }
  const summary = { progress: progressOf(stored), retries, waitingOffset };
  summaries.set(bytes, summary);
  return summary;
}
