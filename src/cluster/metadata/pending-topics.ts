/**
 * The topics whose creation is in this broker's metadata log, but not in its image yet. A follower
 * learns of a commit only once it has synced the entry, so other brokers may already describe them.
 */
import { decodeRecord } from '../../metadata/records.ts';
import type { Clock } from '../../platform/clock.ts';
import { Condition } from '../../platform/timers.ts';
import { baseOffsetAt } from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';

/** As long as a WebSocket session waits for the metadata before it reports a topic as unknown. */
const WAIT_MS_MAX = 500;

export class PendingTopics {
  /** The base offset of the batch that creates each topic. */
  private readonly offsets = new Map<string, number>();
  private readonly changed: Condition;
  private readonly logEndOffset: () => number;

  constructor(clock: Clock, logEndOffset: () => number) {
    this.changed = new Condition(clock);
    this.logEndOffset = logEndOffset;
  }

  /** False once a new leader has truncated the creation. */
  has(name: string): boolean {
    const offset = this.offsets.get(name);
    return offset !== undefined && offset < this.logEndOffset();
  }

  /** Waits briefly until none of the topics is pending. Returns undefined if none is. */
  wait(names: readonly string[]): Promise<boolean> | undefined {
    const until = (): boolean => !names.some((name) => this.has(name));
    if (this.offsets.size === 0 || until()) return undefined;
    return this.changed.wait({ until, timeoutMs: WAIT_MS_MAX });
  }

  appended(batch: Uint8Array): void {
    for (const name of topicsCreatedBy(batch)) this.offsets.set(name, baseOffsetAt(batch));
  }

  /** The image has all batches that begin at or before `offset`. */
  applied(offset: number): void {
    for (const [name, at] of this.offsets) if (at <= offset) this.offsets.delete(name);
    this.changed.notifyAll();
  }
}

function topicsCreatedBy(batch: Uint8Array): string[] {
  try {
    return Array.from(iterateRecords(batch), ({ value }) => decodeRecord(value!)).flatMap(
      (record) => (record.kind === 'topic-created' ? record.topic.name : []),
    );
  } catch {
    // Applying the batch reports this, if it is ever committed.
    return [];
  }
}
