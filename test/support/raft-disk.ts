/**
 * A simulated disk that holds the log and hard state of one server in a Raft test (`RaftWorld`). It
 * tracks the in-memory log, the durable state, and the pending writes. A test can delay the pending
 * writes, complete them one by one, or lose them in a crash.
 */
import { invariant } from '../../src/base/invariant.ts';
import { cutEntries, joinGaps, partOf } from '../../src/model/compaction-gap-entry.ts';
import { term } from '../../src/model/ids.ts';
import type {
  Configuration,
  HardState,
  LogBase,
  LogEntry,
  RecoveredLog,
  TermRun,
} from '../../src/model/log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  type Position,
} from '../../src/model/log-position.ts';
import type { Input } from '../../src/raft/input-events.ts';
import type { LogIndex } from '../../src/raft/log-index-interface.ts';

export interface LogContent {
  readonly base: LogBase;
  readonly entries: readonly LogEntry[];
}

type Write =
  | { readonly kind: 'append'; readonly entries: readonly LogEntry[] }
  | { readonly kind: 'truncate'; readonly to: Position }
  | { readonly kind: 'reset'; readonly base: LogBase };

export class RaftDisk implements LogIndex {
  memory: LogContent;
  stored: LogContent;
  hardState: HardState = { currentTerm: term(0), votedFor: undefined };
  private writes: Write[] = [];
  private hardStateWrites: HardState[] = [];

  constructor(content: LogContent) {
    this.memory = content;
    this.stored = content;
  }

  get hasWrites(): boolean {
    return this.writes.length > 0;
  }

  get hasHardStateWrites(): boolean {
    return this.hardStateWrites.length > 0;
  }

  /** The latest configuration in the log. */
  get configuration(): Configuration {
    return baseAt(this.memory, endOf(this.memory)).configuration;
  }

  write(write: Write): void {
    this.memory = apply(this.memory, write);
    this.writes.push(write);
  }

  writeHardState(hardState: HardState): void {
    this.hardStateWrites.push(hardState);
  }

  /**
   * Completes the oldest `count` writes, and returns the events that notify the Raft core. An entry
   * is not reported as persisted if a pending write is going to truncate it.
   */
  flush(count = Infinity): Input[] {
    const inputs: Input[] = [];
    let appended = false;
    for (const write of this.writes.splice(0, Math.min(count, this.writes.length))) {
      this.stored = apply(this.stored, write);
      if (write.kind === 'append') appended = true;
      if (write.kind === 'reset') inputs.push({ kind: 'log-reset', base: write.base });
    }
    if (this.writes.some((write) => write.kind === 'reset')) return inputs;
    const kept = this.writes
      .map((write) => (write.kind === 'truncate' ? write.to : endOf(this.stored)))
      .reduce(earlier, endOf(this.stored));
    const last = entriesUpTo(this.stored, kept).at(-1);
    if (appended && last !== undefined) {
      inputs.push({ kind: 'persisted', position: last.end, term: last.term });
    }
    return inputs;
  }

  /** Only the latest hard state is written, since it supersedes the others. */
  flushHardState(): Input[] {
    const latest = this.hardStateWrites.at(-1);
    if (latest === undefined) return [];
    this.hardStateWrites = [];
    this.hardState = latest;
    return [{ kind: 'hard-state-persisted', hardState: latest }];
  }

  loseUnsynced(): void {
    this.memory = this.stored;
    this.writes = [];
    this.hardStateWrites = [];
  }

  /**
   * Simulates retention by dropping all entries up to `to`, both in memory and on disk. The caller
   * must ensure that `to` is an entry boundary that is committed and durable.
   */
  moveBase(to: Position): LogBase {
    const base = baseAt(this.memory, to);
    this.memory = dropBelow(this.memory, base);
    this.stored = dropBelow(this.stored, base);
    return base;
  }

  /**
   * Simulates compaction by removing the batches between `from` and `to`. The caller must ensure
   * that these batches are committed and durable.
   */
  compact(from: Position, to: Position): void {
    this.memory = withoutBatches(this.memory, from, to);
    this.stored = withoutBatches(this.stored, from, to);
  }

  recovered(): RecoveredLog {
    const { base, entries } = this.stored;
    return {
      base,
      lastPosition: endOf(this.stored),
      runs: runsOf(entries),
      configurations: entries.flatMap((entry) =>
        entry.kind === 'configuration'
          ? [{ position: entry.end, configuration: entry.configuration }]
          : [],
      ),
    };
  }

  entriesBetween(from: Position, upTo: Position): readonly LogEntry[] {
    const entries = this.memory.entries.flatMap((entry) => {
      const isWanted = isBefore(from, entry.end) && isBefore(entry.prev, upTo);
      return isWanted ? (partOf(entry, from, upTo) ?? []) : [];
    });
    const first = entries[0];
    invariant(first !== undefined, 'a leader sends only entries that are in its log');
    invariant(
      isSamePosition(first.prev, from),
      'the range that a leader sends starts at an entry boundary',
    );
    invariant(
      isSamePosition(entries.at(-1)!.end, upTo),
      'the range that a leader sends ends at an entry boundary',
    );
    return entries;
  }

  boundaryAtOrBefore(position: Position): Position {
    const { base, entries } = this.memory;
    return entries.findLast(({ end }) => isAtOrBefore(end, position))?.end ?? base.position;
  }

  boundaryAfter(from: Position, bytesMax: number): { end: Position; bytes: number } {
    const start = this.memory.entries.findIndex((entry) => isBefore(from, entry.end));
    const first = this.memory.entries[start];
    const isBoundary = first?.kind === 'gap' || (first && isSamePosition(first.prev, from));
    invariant(isBoundary === true, 'only a boundary below the end is asked for');
    let end = from;
    let bytes = 0;
    for (const entry of this.memory.entries.slice(start)) {
      const more = entry.kind === 'batch' ? entry.bytes.length : 64;
      if (bytes > 0 && bytes + more > bytesMax) break;
      end = entry.end;
      bytes += more;
    }
    return { end, bytes };
  }
}

export function endOf(log: LogContent): Position {
  return log.entries.at(-1)?.end ?? log.base.position;
}

/**
 * Returns the term of the entry that ends at `position`. If the position is inside a gap left by
 * compaction, returns the term of that gap.
 */
export function termAt(log: LogContent, position: Position): number | undefined {
  return isSamePosition(position, log.base.position) ? log.base.term : entryAt(log, position)?.term;
}

function entryAt(log: LogContent, position: Position): LogEntry | undefined {
  const found = log.entries.find(({ end }) => isAtOrBefore(position, end));
  if (found === undefined || !isBefore(found.prev, position)) return undefined;
  return found.kind === 'gap' || isSamePosition(found.end, position) ? found : undefined;
}

export function runsOf(entries: readonly LogEntry[]): TermRun[] {
  const runs: TermRun[] = [];
  for (const { prev, end, term } of entries) {
    const last = runs.at(-1);
    if (last?.term === term) runs[runs.length - 1] = { ...last, to: end };
    else runs.push({ term, from: prev, to: end });
  }
  return runs;
}

function baseAt(log: LogContent, position: Position): LogBase {
  if (isSamePosition(position, log.base.position)) return log.base;
  const entry = entryAt(log, position);
  invariant(entry !== undefined, 'the log base is at an entry boundary');
  let configuration: Configuration = log.base.configuration;
  for (const other of log.entries) {
    const isBelow = isAtOrBefore(other.end, position);
    if (other.kind === 'configuration' && isBelow) configuration = other.configuration;
  }
  return { position, term: entry.term, configuration };
}

function dropBelow(log: LogContent, base: LogBase): LogContent {
  const behind = log.entries.filter(({ end }) => isBefore(base.position, end));
  return { base, entries: behind.map((entry) => partOf(entry, base.position, entry.end) ?? entry) };
}

function entriesUpTo(log: LogContent, to: Position): LogEntry[] {
  const entries = [...log.entries];
  cutEntries(entries, to);
  return entries;
}

function withoutBatches(log: LogContent, from: Position, to: Position): LogContent {
  const entries: LogEntry[] = [];
  for (const entry of log.entries) {
    const { prev, end, term } = entry;
    const isRemoved = entry.kind === 'batch' && isAtOrBefore(from, prev) && isAtOrBefore(end, to);
    joinGaps(entries, isRemoved ? { kind: 'gap', prev, end, term } : entry);
  }
  return { base: log.base, entries };
}

function apply(log: LogContent, write: Write): LogContent {
  if (write.kind === 'reset') return { base: write.base, entries: [] };
  if (write.kind === 'truncate') {
    return { base: log.base, entries: entriesUpTo(log, write.to) };
  }
  invariant(isSamePosition(write.entries[0]!.prev, endOf(log)), 'appends are contiguous');
  return { base: log.base, entries: [...log.entries, ...write.entries] };
}
