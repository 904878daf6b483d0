/**
 * The Raft core's view of its log. It holds the start position (`base`), the term of each range of
 * entries, and the configurations, but no payloads. The view already reflects every log change that
 * the core has requested, even if the change has not been executed yet.
 *
 * The host (the code that runs the Raft core) supplies a `LogIndex` of the stored entries. A new
 * entry reaches that index only after the host has collected it with `drain`. This class therefore
 * tracks new entries itself until `handOver` is called.
 */
import { invariant } from '../base/invariant.ts';
import type { Term } from '../model/ids.ts';
import type { Configuration, LogBase, LogEntry, RecoveredLog } from '../model/log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  later,
  type Position,
} from '../model/log-position.ts';
import { ConfigurationHistory } from './configuration-history.ts';
import type { LogIndex } from './log-index-interface.ts';
import { TermRuns, type PositionAndTerm } from '../model/term-runs.ts';

/**
 * The estimated number of bytes that a Raft control entry (a term start or a configuration) takes
 * in a message. Only the storage layer knows the exact size.
 */
const MARKER_BYTES = 64;

export interface LogRange {
  readonly end: Position;
  readonly bytes: number;
}

export class RaftLog {
  base: LogBase;
  terms: TermRuns;
  configurations: ConfigurationHistory;
  private readonly index: LogIndex;
  /**
   * Entries up to this position have been passed to the storage layer, and can be looked up in
   * `index`. Later entries are tracked in `recent`.
   */
  private handedOver: Position;
  /**
   * The end position and size of each entry that has not been passed to the storage layer yet.
   * These are the entries after `handedOver`. Undefined if there are none.
   */
  private recent: LogRange[] | undefined;

  constructor(recovered: RecoveredLog, index: LogIndex) {
    this.base = recovered.base;
    this.terms = new TermRuns(recovered.base, recovered.runs);
    this.configurations = new ConfigurationHistory(recovered.base, recovered.configurations);
    this.index = index;
    this.handedOver = recovered.lastPosition;
    invariant(
      isSamePosition(this.terms.lastPosition, recovered.lastPosition),
      'the runs of a recovered log reach its end',
    );
  }

  get lastPosition(): Position {
    return this.terms.lastPosition;
  }

  get lastTerm(): Term {
    return this.terms.lastTerm;
  }

  get configuration(): Configuration {
    return this.configurations.latest;
  }

  termAt(position: Position): Term | undefined {
    return this.terms.termAt(position);
  }

  /** Returns the size of the entry. */
  append(entry: LogEntry): number {
    invariant(isSamePosition(entry.prev, this.lastPosition), 'an entry begins where the log ends');
    this.terms.append(entry.end, entry.term);
    const bytes = bytesOf(entry);
    const range = { end: entry.end, bytes };
    if (this.recent === undefined) this.recent = [range];
    else this.recent.push(range);
    if (entry.kind === 'configuration') {
      this.configurations.append({ position: entry.end, configuration: entry.configuration });
    }
    return bytes;
  }

  truncate(to: Position): void {
    this.terms.truncate(to);
    this.configurations.truncate(to);
    this.recent = this.recent?.filter((entry) => isAtOrBefore(entry.end, to));
    this.handedOver = earlier(this.handedOver, to);
  }

  /** Discards all entries, leaving an empty log that starts at `base`. */
  reset(base: LogBase): void {
    this.base = base;
    this.terms = new TermRuns(base, []);
    this.configurations = new ConfigurationHistory(base, []);
    this.recent = undefined;
    this.handedOver = base.position;
  }

  moveBase(base: LogBase): void {
    this.terms.moveBase(base);
    this.base = base;
  }

  /**
   * Called when the host, the code that runs the Raft core, has collected the pending effects. From
   * then on, the host's `LogIndex` covers the whole log.
   */
  handOver(): void {
    this.recent = undefined;
    if (this.handedOver !== this.lastPosition) this.handedOver = this.lastPosition;
  }

  /**
   * True if the entries up to `position` have been passed to the storage layer. Only those entries
   * can have been persisted, so a `persisted` event for a later position is stale.
   */
  isHandedOver(position: Position): boolean {
    return isAtOrBefore(position, this.handedOver);
  }

  /**
   * Returns the last entry boundary that is at or before `at.position` and has a term of at most
   * `at.term`. A position inside an entry is rounded down to the start of that entry. Returns
   * undefined if the boundary would be before the start of the log (`base`).
   */
  greatestBoundary(at: PositionAndTerm): PositionAndTerm | undefined {
    const run = this.terms.lastRunAtOrBelow(at.position, at.term);
    if (run === undefined) {
      const { position, term } = this.base;
      const isLowEnough = isAtOrBefore(position, at.position) && term <= at.term;
      return isLowEnough ? { position, term } : undefined;
    }
    if (isAtOrBefore(run.to, at.position)) return { position: run.to, term: run.term };
    const position = later(run.from, this.boundaryAtOrBefore(at.position));
    return { position, term: this.termAt(position)! };
  }

  /** True if `boundaryAfter` can keep to its byte limit at `from` (`LogIndex.isReady`). */
  isReady(from: Position): boolean {
    return isAtOrBefore(this.handedOver, from) || this.index.isReady?.(from) !== false;
  }

  /**
   * Returns the longest range of whole entries that starts at `from` and fits in `bytesMax`, but at
   * least one entry. Unlike `LogIndex.boundaryAfter`, this also covers the entries that have not
   * been passed to the storage layer yet.
   */
  boundaryAfter(from: Position, bytesMax: number): LogRange {
    let end = from;
    let bytes = 0;
    if (isBefore(from, this.handedOver)) {
      ({ end, bytes } = this.index.boundaryAfter(from, bytesMax));
      invariant(isBefore(from, end), 'a range has at least one entry');
      if (isBefore(end, this.handedOver)) return { end, bytes };
    }
    for (const entry of this.recent ?? []) {
      if (isAtOrBefore(entry.end, end)) continue;
      if (bytes > 0 && bytes + entry.bytes > bytesMax) break;
      end = entry.end;
      bytes += entry.bytes;
    }
    return { end, bytes };
  }

  private boundaryAtOrBefore(position: Position): Position {
    if (isBefore(position, this.handedOver)) return this.index.boundaryAtOrBefore(position);
    const entry = this.recent?.findLast(({ end }) => isAtOrBefore(end, position));
    return entry?.end ?? this.handedOver;
  }
}

function bytesOf(entry: LogEntry): number {
  return entry.kind === 'batch' ? entry.bytes.length : MARKER_BYTES;
}
