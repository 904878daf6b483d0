/**
 * Encodes log entries for one write to a segment file (docs/internals/formats/segment.md).
 *
 * The entries are split into groups that each have a header. The code calls such a group a "run"
 * and its header a "seal". A read always starts at a header, so the groups are kept small to avoid
 * reading unneeded data.
 */
import { smallBytes } from '../../base/small-buffer-pool.ts';
import type { Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { earlier, isBefore, type Position } from '../../model/log-position.ts';
import { maxTimestampAt } from '../../record/batch-header.ts';
import { encodeMarker } from '../../record/raft-control-batch.ts';
import { PooledEntry } from '../memory/pooled-entry.ts';
import type { Lease } from '../memory/slab-pool.ts';
import { encodeSeal, SEAL_BYTES, sealHeader } from './segment-block-header.ts';

/**
 * The size limit of a run (a group of entries that share a header). An entry that would exceed the
 * limit starts a new run, and a single larger entry gets a run of its own.
 */
export const RUN_BYTES_MAX = 256 * 1024;

export interface RunLocation {
  readonly prev: Position;
  readonly filePosition: number;
  /**
   * The highest timestamp of the batches in this run (a group of entries that share a header), or
   * -1 if no batch has a timestamp.
   */
  readonly maxTimestampMs: number;
  /** When the newest of the batches was first written, or -1 if the run has no batch. */
  readonly writtenMs: number;
  /** True if one of the batches has no timestamp. */
  readonly hasUntimed: boolean;
}

export interface EncodedRuns {
  readonly chunks: Uint8Array[];
  readonly bytes: number;
  readonly runs: RunLocation[];
}

export interface RunContext {
  readonly identity: Uint8Array;
  readonly filePosition: number;
  /** The term of the entry before these entries. */
  readonly prevTerm: Term;
  readonly synced: Position;
  /**
   * The position up to which the log is already durable in the journal (the broker's shared
   * write-ahead log).
   *
   * If this is set, an extra header is written before the last entry. A header can only vouch for
   * earlier entries, so the extra header is needed to record that the entries before the last one
   * are durable.
   */
  readonly journaledTo?: Position | undefined;
  /** Stands in for a batch without its own `writtenMs`, and dates a run without batches. */
  readonly writtenMs: number;
  /**
   * Identifies the replica that wrote the entries. It is set only for writes to the journal, the
   * broker's shared write-ahead log (see `replica` in segment-block-header.ts).
   */
  readonly replica?: number;
}

/**
 * Returns the bytes that represent an entry in the segment file. A pooled batch is borrowed for
 * `lease`, or copied if there is none.
 */
export function entryBytes(entry: LogEntry, lease?: Lease): Uint8Array {
  if (lease !== undefined && entry instanceof PooledEntry) return lease.borrow(entry.pooled);
  return entry.kind === 'batch' ? entry.bytes : encodeMarker(entry);
}

/** With a `lease`, the chunks are valid only until it is released. */
export function encodeRuns(
  entries: readonly LogEntry[],
  context: RunContext,
  lease?: Lease,
): EncodedRuns {
  const chunks: Uint8Array[] = [];
  const runs: RunLocation[] = [];
  let filePosition = context.filePosition;
  let prevTerm = context.prevTerm;
  for (let first = 0; first < entries.length;) {
    const sealAt = chunks.push(smallBytes(SEAL_BYTES)) - 1;
    const prev = entries[first]!.prev;
    let next = first;
    let entriesBytes = 0;
    let headersCrc = 0;
    let maxTimestampMs = -1;
    let writtenMs = -1;
    let hasUntimed = false;
    while (next < entries.length) {
      const entry = entries[next]!;
      const bytes = entryBytes(entry, lease);
      const isApart = next === entries.length - 1 && context.journaledTo !== undefined;
      if (next > first && (isApart || entriesBytes + bytes.length > RUN_BYTES_MAX)) break;
      headersCrc = sealHeader(headersCrc, bytes);
      if (entry.kind === 'batch') {
        const timestampMs = maxTimestampAt(bytes);
        maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
        writtenMs = Math.max(writtenMs, entry.writtenMs ?? Math.floor(context.writtenMs));
        hasUntimed ||= timestampMs < 0;
      }
      chunks.push(bytes);
      entriesBytes += bytes.length;
      next += 1;
    }
    const mark = markAt(prev, context);
    encodeSeal(chunks[sealAt]!, context.identity, {
      prev,
      prevTerm,
      synced: mark,
      isMarkOfJournal: mark !== context.synced,
      writtenMs: writtenMs < 0 ? Math.floor(context.writtenMs) : writtenMs,
      entryCount: next - first,
      entriesBytes,
      headersCrc,
      replica: context.replica ?? 0,
    });
    runs.push({ prev, filePosition, maxTimestampMs, writtenMs, hasUntimed });
    filePosition += SEAL_BYTES + entriesBytes;
    prevTerm = entries[next - 1]!.term;
    first = next;
  }
  return { chunks, bytes: filePosition - context.filePosition, runs };
}

function markAt(prev: Position, { synced, journaledTo = synced }: RunContext): Position {
  const journaled = earlier(prev, journaledTo);
  return isBefore(synced, journaled) ? journaled : synced;
}
