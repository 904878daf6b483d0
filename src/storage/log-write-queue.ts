/**
 * Queues the changes that the log has accepted but has not started writing, in call order. A change
 * is an append, a truncation (`cut`), a reset, or an operation on whole segment files.
 *
 * A truncation can remove entries that are currently being written. The queue then tracks how much
 * of that write remains valid.
 *
 * The queue needs no size limit, because Raft limits the entries in flight.
 */
import type { LogEntry } from '../model/log-entry.ts';
import { cutEntries } from '../model/compaction-gap-entry.ts';
import { invariant } from '../base/invariant.ts';
import { earlier, isBefore, type Position } from '../model/log-position.ts';
import type { LogStart } from './log-files.ts';
import { PooledEntry } from './memory/pooled-entry.ts';

export interface DirectoryWork {
  /**
   * True if the work does not depend on the appends queued before it, so it may run ahead of them.
   */
  readonly mayOvertake: boolean;
  run(): Promise<void>;
  done(): void;
  failed(error: unknown): void;
}

export type LogChange =
  | { readonly kind: 'append'; entries: LogEntry[] }
  | { readonly kind: 'cut'; readonly to: Position }
  | { readonly kind: 'reset'; readonly start: LogStart }
  | { readonly kind: 'work'; readonly work: DirectoryWork };

/**
 * The approximate size of a Raft control entry or an offset gap. Such entries have no bytes until
 * they are encoded.
 */
const MARKER_BYTES = 80;

export function entryBytesOf(entry: LogEntry): number {
  if (entry instanceof PooledEntry) return entry.pooled.length;
  return entry.kind === 'batch' ? entry.bytes.length : MARKER_BYTES;
}

export class LogWriteQueue {
  private changes: LogChange[] = [];

  get isEmpty(): boolean {
    return this.changes.length === 0;
  }

  get first(): LogChange | undefined {
    return this.isEmpty ? undefined : this.changes[0];
  }

  shift(): LogChange | undefined {
    return this.changes.shift();
  }

  append(entries: readonly LogEntry[]): void {
    const last = this.isEmpty ? undefined : this.changes[this.changes.length - 1];
    if (last?.kind === 'append') for (const entry of entries) last.entries.push(entry);
    else this.changes.push({ kind: 'append', entries: entries.slice() });
  }

  /** Takes entries from the append at the front: as many as fit into `bytesMax`, but at least one. */
  takeEntries(bytesMax: number): LogEntry[] {
    const { first } = this;
    invariant(first?.kind === 'append', 'the first queued change is an append');
    let count = 0;
    let bytes = 0;
    for (; count < first.entries.length; count += 1) {
      bytes += entryBytesOf(first.entries[count]!);
      if (count > 0 && bytes > bytesMax) break;
    }
    if (count === first.entries.length) this.changes.shift();
    return count === first.entries.length ? first.entries : first.entries.splice(0, count);
  }

  /**
   * Truncates the log at position `to` by dropping the queued entries after it. If entries after
   * `to` have already been written or are being written, this also queues a truncation of the log's
   * files.
   */
  cut(to: Position, diskEnd: Position): void {
    for (let i = this.changes.length - 1; i >= 0; i -= 1) {
      const change = this.changes[i]!;
      if (change.kind === 'work') continue;
      if (change.kind !== 'append') break;
      cutEntries(change.entries, to);
      if (change.entries.length > 0) break;
      this.changes.splice(i, 1);
    }
    if (isBefore(to, this.endAfterAll(diskEnd))) this.changes.push({ kind: 'cut', to });
  }

  /** Discards all queued changes, and queues a reset of the log to `start`. */
  reset(start: LogStart): void {
    this.drop();
    this.changes.push({ kind: 'reset', start });
  }

  work(work: DirectoryWork): void {
    this.changes.push({ kind: 'work', work });
  }

  /**
   * Returns the queued segment operations that may run ahead of a waiting append. Operations that
   * were queued after a truncation or a reset are excluded, because they must run after it.
   */
  overtaking(): DirectoryWork[] {
    const end = this.changes.findIndex(({ kind }) => kind === 'cut' || kind === 'reset');
    return this.changes
      .slice(0, end === -1 ? undefined : end)
      .flatMap((change) =>
        change.kind === 'work' && change.work.mayOvertake ? [change.work] : [],
      );
  }

  /** Removes a queued task that is about to run. */
  remove(work: DirectoryWork): void {
    this.changes = this.changes.filter((change) => change.kind !== 'work' || change.work !== work);
  }

  /**
   * Discards all queued changes. If `error` is given, the queued tasks fail with it. Otherwise they
   * are reported as done, because the files that they would have changed are gone.
   */
  drop(error?: unknown): void {
    for (const change of this.changes) {
      if (change.kind !== 'work') continue;
      if (error === undefined) change.work.done();
      else change.work.failed(error);
    }
    this.changes = [];
  }

  /**
   * Given a log end `position`, returns where the log will end after the queued truncations have
   * run. Data on disk beyond that point is no longer part of the log.
   */
  cutAt(position: Position): Position {
    let lowest = position;
    for (const change of this.changes) {
      if (change.kind === 'cut') lowest = earlier(lowest, change.to);
    }
    return lowest;
  }

  private endAfterAll(diskEnd: Position): Position {
    for (let i = this.changes.length - 1; i >= 0; i -= 1) {
      const change = this.changes[i]!;
      if (change.kind === 'append') return change.entries.at(-1)!.end;
      if (change.kind === 'cut') return change.to;
      if (change.kind === 'reset') return change.start.base.position;
    }
    return diskEnd;
  }
}
