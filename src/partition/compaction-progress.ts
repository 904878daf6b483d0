/**
 * How far the log of a replica is compacted, and what the other replicas say about theirs. Each replica compacts its own files.
 * But a tombstone may go only when no replica has an older value of its key any more, or that value would live again once such
 * a replica leads.
 */
import { offset, type NodeId, type Offset } from '../model/ids.ts';
import type { Rewriter } from '../storage/log.ts';
import type { OpenInBase } from './transactions/needed-markers.ts';

/** What the replicas of a partition have all reached, as its leader knows it. */
export interface CleanEverywhere {
  readonly offset: Offset;
  /** The replica that holds the others back, if one has not been heard for a while. */
  readonly waitsFor?: { readonly replica: NodeId; readonly sinceMs: number };
}

/** What operators see (`flotilla topic describe`, metrics, the console). Dates are milliseconds since 1970. */
export interface CompactionStatus {
  readonly closedBytes: number;
  /** Of closed segments that no pass has covered yet. */
  readonly dirtyBytes: number;
  /** Undefined if nothing is dirty. */
  readonly oldestDirtyMs?: number;
  readonly lastPassMs?: number;
  /** Why the last pass failed, or why no pass can begin, in a sentence. */
  readonly obstacle?: string;
}

export class CompactionProgress {
  /** Below it, the files of this replica have at most one record of each key. */
  cleanEnd: Offset = offset(0);
  /** Counts how often the clean end went back. */
  setbacks = 0;
  /** Below it, that holds for every member of the partition. So tombstones and transaction markers may go. */
  cleanEverywhere: CleanEverywhere = { offset: offset(0) };
  /** The transactions whose markers must stay below that offset, because they are open in the base of some replica. */
  openInBases: readonly OpenInBase[] = [];
  /** Set by whoever compacts the log. Undefined for a topic that is not compacted. */
  status: CompactionStatus | undefined;

  /** The log has been reset. */
  startOver(): void {
    this.setbacks += 1;
    this.cleanEnd = offset(0);
  }

  /**
   * Entries from `from` on may come from another replica, with values that are gone here. It must be known before the other one is
   * asked. Resolves when it is durable.
   */
  async setBack(
    rewriter: Pick<Rewriter, 'compacted' | 'setCompacted'>,
    from: Offset,
  ): Promise<void> {
    this.setbacks += 1;
    if (from < this.cleanEnd) this.cleanEnd = from;
    const { compacted } = rewriter;
    if (compacted.lastPassMs === 0) return;
    const passedTo = offset(Math.min(compacted.passedTo, from));
    const cleanEnd = offset(Math.min(compacted.cleanEnd, from));
    // Also if nothing changes: an earlier attempt may have failed, or not be durable yet.
    await rewriter.setCompacted({ ...compacted, passedTo, cleanEnd });
  }
}
