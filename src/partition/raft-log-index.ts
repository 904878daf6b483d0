/**
 * Gives the Raft core its synchronous lookups of entry boundaries, although the indexes of closed
 * segments are on disk. Without an index, a lookup knows only the ends of the segment, and the
 * leader would send or repeat a whole segment at once. So the work waits until the index is loaded.
 */
import type { NodeId, Term } from '../model/ids.ts';
import type { Position } from '../model/log-position.ts';
import { DiskFault } from '../platform/disk.ts';
import type { Input } from '../raft/input-events.ts';
import type { LogIndex } from '../raft/log-index-interface.ts';
import type { Message } from '../raft/messages.ts';
import { LogDamage, type Log } from '../storage/log.ts';

type Received = Extract<Input, { kind: 'received' }>;

export interface RaftLogIndexModules {
  readonly log: Log;
  readonly termAt: (position: Position) => Term | undefined;
  /** Called when an index is loaded, with the message that has waited for it, if any. */
  readonly loaded: (deferred: Received | undefined) => void;
  readonly failed: (reason: string) => void;
}

export class RaftLogIndex implements LogIndex {
  private readonly modules: RaftLogIndexModules;
  private isLoadingForSend = false;
  /** The peers that have a deferred message. */
  private deferredFrom: Set<NodeId> | undefined;

  constructor(modules: RaftLogIndexModules) {
    this.modules = modules;
  }

  isReady(position: Position): boolean {
    if (this.modules.log.isIndexLoaded(position)) return true;
    if (this.isLoadingForSend) return false;
    this.isLoadingForSend = true;
    void this.load(position).then((isLoaded) => {
      this.isLoadingForSend = false;
      if (isLoaded) this.modules.loaded(undefined);
    });
    return false;
  }

  boundaryAtOrBefore(position: Position): Position {
    return this.modules.log.boundaryAtOrBefore(position);
  }

  boundaryAfter(from: Position, bytesMax: number): ReturnType<LogIndex['boundaryAfter']> {
    return this.modules.log.boundaryAfter(from, bytesMax);
  }

  /**
   * Returns true if the message has to wait for an index. Further such messages of the same peer
   * are dropped until then. Raft tolerates both, because the network can do the same.
   */
  defer(input: Received): boolean {
    const position = this.lookupOf(input.message);
    if (position === undefined || this.modules.log.isIndexLoaded(position)) return false;
    const deferredFrom = (this.deferredFrom ??= new Set());
    if (deferredFrom.has(input.from)) return true;
    deferredFrom.add(input.from);
    void this.load(position).then((isLoaded) => {
      deferredFrom.delete(input.from);
      if (isLoaded) this.modules.loaded(input);
    });
    return true;
  }

  /** The position that the core rounds down to a boundary when it handles `message`. */
  private lookupOf(message: Message): Position | undefined {
    if (message.kind === 'append-entries-response') {
      return message.result.kind === 'rejected' ? message.result.hint.position : undefined;
    }
    if (message.kind !== 'append-entries') return undefined;
    const { prevLogIndex, prevLogTerm } = message;
    return this.modules.termAt(prevLogIndex) === prevLogTerm ? undefined : prevLogIndex;
  }

  /**
   * Resolves with false if the log was closed or no file descriptor was free. The next heartbeat
   * then leads to another attempt.
   */
  private async load(position: Position): Promise<boolean> {
    try {
      await this.modules.log.loadIndex(position);
      return true;
    } catch (error) {
      const isExpected = error instanceof LogDamage || error instanceof DiskFault;
      if (!isExpected) this.modules.failed(String(error));
      return false;
    }
  }
}
