/**
 * Turns the Raft core's `send-entries` effects into AppendEntries messages. Entries in memory are
 * sent immediately. Entries on disk are sent once they are read, and later entries for the same
 * follower are queued behind them to preserve the core's order. Heartbeats do not wait for the disk.
 * Entries of a term that has ended in the meantime are dropped. While the link to the follower is
 * nearly full, entries wait here without being read.
 */
import type { NodeId, Offset, Term } from '../model/ids.ts';
import { isSamePosition, type Position } from '../model/log-position.ts';
import type { Effect } from '../raft/effects.ts';
import { mayOvertake, withEntries, type Message } from '../raft/messages.ts';
import { DiskFault } from '../platform/disk.ts';
import { LogDamage, type Log } from '../storage/log.ts';
import type { EntryBudget } from './entry-budget.ts';

type SendEntries = Omit<Extract<Effect, { kind: 'send-entries' }>, 'kind'>;

export interface EntrySenderModules {
  readonly log: Log;
  readonly currentTerm: () => Term;
  readonly send: (to: NodeId, message: Message) => void;
  readonly budgetOf?: ((to: NodeId) => EntryBudget | undefined) | undefined;
  /**
   * Reports that a read found damaged entries in the log, so that the replica can repair them. The
   * Raft core resends the entries later.
   */
  readonly damaged: (damage: LogDamage) => void;
  readonly failed: (reason: string) => void;
  /** Returns the offset before which records were explicitly deleted (DeleteRecords), if any. */
  readonly deletedBefore: () => Offset | undefined;
}

/**
 * The maximum number of messages queued for one peer. This is more than Raft keeps in flight to a
 * follower. If the queue is full anyway, new messages are dropped, and replication resumes when
 * Raft next probes that follower.
 */
const QUEUED_MAX = 1024;
const DONE = Promise.resolve();

interface Queue {
  tail: Promise<void>;
  length: number;
  /** The start of the entries that are being read. */
  readingFrom: Position;
  /** The end of the last entries in the queue. */
  end: Position;
  isDiscarded: boolean;
}

export class EntrySender {
  private readonly modules: EntrySenderModules;
  private readonly queues = new Map<NodeId, Queue>();

  constructor(modules: EntrySenderModules) {
    this.modules = modules;
  }

  /** Sends a message without entries. */
  send(to: NodeId, message: Message): void {
    const queue = this.queueOf(to);
    if (queue === undefined || mayOvertake(message, queue.readingFrom)) this.pass(to, message);
    else this.enqueue(to, queue, () => this.pass(to, message));
  }

  sendSnapshot(to: NodeId, term: Term): void {
    const { base, baseState: state, logStartOffset, deleted } = this.modules.log;
    this.send(to, { kind: 'install-snapshot', term, base, logStartOffset, state, deleted });
  }

  sendEntries(effect: SendEntries): void {
    const { to, request, upTo } = effect;
    const readingFrom = request.prevLogIndex;
    const known = this.queueOf(to);
    if (known !== undefined && isSamePosition(known.end, readingFrom)) {
      known.end = upTo;
      return this.enqueue(to, known, () => {
        known.readingFrom = readingFrom;
        return this.sendInTurn(effect, known);
      });
    }
    // The core has gone back, so the follower would reject what is queued.
    this.discard(to);
    const queue = { tail: DONE, length: 0, readingFrom, end: upTo, isDiscarded: false };
    const sending = this.sendInTurn(effect, queue);
    if (sending !== undefined) this.track(to, queue, sending);
  }

  /** Drops what is queued for the follower. */
  discard(to: NodeId): void {
    const queue = this.queueOf(to);
    if (queue === undefined) return;
    queue.isDiscarded = true;
    this.queues.delete(to);
    this.modules.budgetOf?.(to)?.grant(queue);
  }

  discardAll(): void {
    for (const to of this.queues.keys()) this.discard(to);
  }

  private queueOf(to: NodeId): Queue | undefined {
    return this.queues.size === 0 ? undefined : this.queues.get(to);
  }

  private sendInTurn(effect: SendEntries, queue: Queue): Promise<void> | undefined {
    const { to, bytes, upTo } = effect;
    const isNewWrite = queue.length === 0 && isSamePosition(upTo, this.modules.log.lastPosition);
    const budget = this.modules.budgetOf?.(to);
    let sending: Promise<void> | undefined;
    try {
      sending =
        budget === undefined || budget.tryReserve(bytes, isNewWrite)
          ? this.readAndSend(effect, queue)
          : budget.reserve(queue, bytes).then(() => this.readAndSend(effect, queue));
      return sending?.finally(() => budget?.release(bytes));
    } finally {
      if (sending === undefined) budget?.release(bytes);
    }
  }

  private readAndSend(effect: SendEntries, queue: Queue): Promise<void> | undefined {
    if (this.isStale(effect, queue)) return undefined;
    const { to, request, upTo } = effect;
    const found = this.modules.log.readEntries(request.prevLogIndex, upTo);
    if (!('then' in found)) {
      this.pass(to, withEntries(request, found));
      return undefined;
    }
    return found.then(
      (entries) => {
        if (!this.isStale(effect, queue)) this.pass(to, withEntries(request, entries));
      },
      (error: unknown) => this.readFailed(error),
    );
  }

  private isStale({ request }: SendEntries, queue: Queue): boolean {
    return queue.isDiscarded || request.term !== this.modules.currentTerm();
  }

  /**
   * Sends a message. If it is an AppendEntries request, this adds `deletedBefore`, the offset up to
   * which DeleteRecords has deleted the partition's records. A new replica needs that offset,
   * because the first segment that it copies can still contain deleted records
   * (replicated-deletion.ts).
   */
  private pass(to: NodeId, message: Message): void {
    if (message.kind !== 'append-entries') return this.modules.send(to, message);
    const deletedBefore = this.modules.deletedBefore();
    this.modules.send(to, deletedBefore === undefined ? message : { ...message, deletedBefore });
  }

  /**
   * Handles a failed log read. Truncation or retention may have removed the entries during the
   * read. That is harmless, because the Raft core notices and resends.
   */
  private readFailed(error: unknown): void {
    if (error instanceof LogDamage && error.kind === 'gone') return;
    // Ignore a read that failed because the process has temporarily run out of file descriptors.
    if (error instanceof DiskFault && error.kind === 'too-many-files') return;
    if (error instanceof LogDamage) this.modules.damaged(error);
    else throw error;
  }

  private enqueue(to: NodeId, queue: Queue, act: () => Promise<void> | undefined | void): void {
    if (queue.length >= QUEUED_MAX) return;
    const sending = queue.tail.then(() => (queue.isDiscarded ? undefined : act()));
    this.track(to, queue, sending);
  }

  private track(to: NodeId, queue: Queue, sending: Promise<void>): void {
    queue.length += 1;
    queue.tail = sending
      .catch((error: unknown) => this.modules.failed(String(error)))
      .then(() => {
        queue.length -= 1;
        if (queue.length === 0 && !queue.isDiscarded) this.queues.delete(to);
      });
    this.queues.set(to, queue);
  }
}
