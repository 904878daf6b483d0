/**
 * Turns the Raft core's `send-entries` effects into AppendEntries messages. Entries in memory are
 * sent immediately. Entries on disk are sent once they are read, and later entries for the same
 * follower are queued behind them to preserve the core's order. Heartbeats do not wait for the disk.
 * Entries of a term that has ended in the meantime are dropped.
 */
import type { NodeId, Offset, Term } from '../model/ids.ts';
import type { LogEntry } from '../model/log-entry.ts';
import type { Position } from '../model/log-position.ts';
import {
  mayOvertake,
  withEntries,
  type AppendEntriesRequest,
  type Message,
} from '../raft/messages.ts';
import { DiskFault } from '../platform/disk.ts';
import { LogDamage, type Log } from '../storage/log.ts';

export interface EntrySenderModules {
  readonly log: Log;
  readonly currentTerm: () => Term;
  readonly send: (to: NodeId, message: Message) => void;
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

interface Queue {
  tail: Promise<void>;
  length: number;
  /** The start of the entries that are being read. */
  readingFrom: Position;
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
    const { base, baseState: state, logStartOffset } = this.modules.log;
    this.send(to, { kind: 'install-snapshot', term, base, logStartOffset, state });
  }

  sendEntries(to: NodeId, request: Omit<AppendEntriesRequest, 'entries'>, upTo: Position): void {
    const queue = this.queueOf(to);
    const readingFrom = request.prevLogIndex;
    if (queue !== undefined) {
      this.enqueue(to, queue, () => {
        queue.readingFrom = readingFrom;
        return this.readAndSend(to, request, upTo);
      });
      return;
    }
    const reading = this.readAndSend(to, request, upTo);
    if (reading === undefined) return;
    this.enqueue(to, { tail: Promise.resolve(), length: 0, readingFrom }, () => reading);
  }

  private queueOf(to: NodeId): Queue | undefined {
    return this.queues.size === 0 ? undefined : this.queues.get(to);
  }

  private readAndSend(
    to: NodeId,
    request: Omit<AppendEntriesRequest, 'entries'>,
    upTo: Position,
  ): Promise<void> | undefined {
    if (request.term !== this.modules.currentTerm()) return undefined;
    const found = this.modules.log.readEntries(request.prevLogIndex, upTo);
    if (!('then' in found)) {
      this.deliver(to, request, found);
      return undefined;
    }
    return found.then(
      (entries) => this.deliver(to, request, entries),
      (error: unknown) => this.readFailed(error),
    );
  }

  private deliver(
    to: NodeId,
    request: Omit<AppendEntriesRequest, 'entries'>,
    entries: readonly LogEntry[],
  ): void {
    if (request.term !== this.modules.currentTerm()) return;
    this.pass(to, withEntries(request, entries));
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
    queue.length += 1;
    queue.tail = queue.tail
      .then(act)
      .catch((error: unknown) => this.modules.failed(String(error)))
      .then(() => {
        queue.length -= 1;
        if (queue.length === 0) this.queues.delete(to);
      });
    this.queues.set(to, queue);
  }
}
