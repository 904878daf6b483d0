/**
 * Implements `status()`: broadcasts changes of the client's connection state to any number of
 * readers.
 */
import type { ClientStatus, PartitionWaitingKeys } from '../types/instrumentation-events.ts';

/**
 * The maximum number of unread status changes per reader. A reader that falls behind loses the
 * oldest ones, because the current state matters more than the history.
 */
const UNREAD_MAX = 64;

export class StatusFeed {
  private readonly readers = new Set<StatusReader>();
  private last: ClientStatus | undefined;
  private waitingKeys: readonly PartitionWaitingKeys[] | undefined;

  /** The iterator starts with the current status. */
  read(): AsyncIterableIterator<ClientStatus> {
    const reader = new StatusReader(() => this.readers.delete(reader));
    this.readers.add(reader);
    if (this.last !== undefined) reader.push(this.last);
    return reader;
  }

  push(status: ClientStatus): void {
    const { waitingKeys } = this;
    this.last = waitingKeys && status.kind === 'connected' ? { ...status, waitingKeys } : status;
    for (const reader of [...this.readers]) reader.push(this.last);
  }

  setWaitingKeys(waitingKeys: StatusFeed['waitingKeys']): void {
    this.waitingKeys = waitingKeys;
    if (this.last?.kind === 'connected') this.push({ kind: 'connected', broker: this.last.broker });
  }
}

class StatusReader implements AsyncIterableIterator<ClientStatus> {
  private readonly leave: () => void;
  private readonly unread: ClientStatus[] = [];
  private readonly waiting: ((result: IteratorResult<ClientStatus>) => void)[] = [];
  private isOver = false;

  constructor(leave: () => void) {
    this.leave = leave;
  }

  push(status: ClientStatus): void {
    const waiting = this.waiting.shift();
    if (waiting !== undefined) waiting({ value: status, done: false });
    else this.unread.push(status);
    if (this.unread.length > UNREAD_MAX) this.unread.shift();
    if (status.kind === 'closed') this.end();
  }

  next(): Promise<IteratorResult<ClientStatus>> {
    const status = this.unread.shift();
    if (status !== undefined) return Promise.resolve({ value: status, done: false });
    if (this.isOver) return Promise.resolve({ value: undefined, done: true });
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  return(): Promise<IteratorResult<ClientStatus>> {
    this.unread.length = 0;
    this.end();
    return Promise.resolve({ value: undefined, done: true });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  private end(): void {
    this.isOver = true;
    this.leave();
    for (const waiting of this.waiting.splice(0)) waiting({ value: undefined, done: true });
  }
}
