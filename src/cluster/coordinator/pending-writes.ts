/**
 * The writes that an active coordinator has appended to its partition, and that are not committed
 * yet. A coordinator attaches its responses to a write and sends them from `onCommitted`, so that a
 * response never leaves before the records that it depends on are committed.
 */
import { invariant } from '../../base/invariant.ts';
import { messageOf } from '../../base/error-message.ts';
import type { Offset, Term } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import { baseOffsetAt, leaderEpochAt, recordsCountAt } from '../../record/batch-header.ts';

export interface PendingWritesModules<Write> {
  readonly replica: Pick<Replica, 'append'>;
  /** Called in log order, once all batches of the write are committed and applied locally. */
  readonly onCommitted: (write: Write) => void;
  /**
   * Called when a write has failed and might never be committed. The coordinator's in-memory state
   * is then ahead of the log, so the coordinator must resign and call `close`.
   */
  readonly onFailure: (reason: string) => void;
}

export class PendingWrites<Write> {
  private readonly term: Term;
  private readonly modules: PendingWritesModules<Write>;
  /** The uncommitted writes in log order, each with the base offset of its last batch. */
  private readonly queue: { readonly baseOffset: Offset; readonly write: Write }[] = [];
  private isClosed = false;

  /** `term` is the leader term in which the coordinator became active. */
  constructor(term: Term, modules: PendingWritesModules<Write>) {
    this.term = term;
    this.modules = modules;
  }

  /** The most recent write, or undefined if everything is committed. */
  get last(): Write | undefined {
    return this.queue.at(-1)?.write;
  }

  /** Appends the batches of one write. There must be at least one. */
  append(batches: Iterable<Uint8Array>, write: Write, mayWait = false): void {
    if (this.isClosed) return;
    const { replica, onFailure } = this.modules;
    let baseOffset: Offset | undefined;
    try {
      for (const bytes of batches) {
        const offsetCount = recordsCountAt(bytes);
        ({ baseOffset } = replica.append({ bytes, offsetCount, wait: undefined, mayWait }));
        // An append can end the leadership synchronously, which closes this queue.
        if (this.isClosed) return;
      }
      invariant(baseOffset !== undefined, 'a write has at least one batch');
    } catch (error) {
      return onFailure(messageOf(error));
    }
    this.queue.push({ baseOffset, write });
  }

  /**
   * Call this for every committed batch, after applying the batch to the image. The image is the
   * committed state, which is built by replaying the coordinator's log.
   */
  applied(batch: Uint8Array): void {
    const [next] = this.queue;
    if (next === undefined || baseOffsetAt(batch) < next.baseOffset) return;
    if (baseOffsetAt(batch) !== next.baseOffset || leaderEpochAt(batch) !== this.term) {
      return this.modules.onFailure('another leader has taken over');
    }
    this.queue.shift();
    this.modules.onCommitted(next.write);
  }

  /** Returns the writes that were still pending. They may or may not be committed later. */
  close(): Write[] {
    this.isClosed = true;
    return this.queue.splice(0).map(({ write }) => write);
  }
}
