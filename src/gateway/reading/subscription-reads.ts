/**
 * Fetches records for one subscription and checks its client's permissions. Clients with different
 * permissions can share a fetch. So the permissions are checked twice: before the subscription
 * joins a fetch, and when the result is delivered.
 */
import type { FetchRequest, FetchResult } from '../../api/broker-api.ts';
import { topicOf } from '../../broker/access-control/authorizer-types.ts';
import { allowedPart, keepKeys } from '../../broker/access-control/authorize-keys.ts';
import { BrokerError } from '../../model/errors.ts';
import { BATCH_HEADER_BYTES } from '../../record/batch-header.ts';
import type { ConnectionReaders } from '../key-filters/connection-readers.ts';
import type { FilteredReader, ReaderOptions } from '../key-filters/filtered-reader.ts';
import type { FetchReceiver } from './shared-fetches.ts';
import type { Fetcher } from './fan-out.ts';

const CLOSED = new BrokerError('INVALID_REQUEST', 'The subscription has ended.');

export class SubscriptionReads implements FetchReceiver {
  private readonly fanOut: Fetcher;
  private readonly readers: ConnectionReaders;
  private readonly options: ReaderOptions;
  /** Set while the client's filter or its token limits the keys. */
  private filtered: FilteredReader | undefined;
  private isClosed = false;
  /**
   * Receives the result of the current fetch. A subscription has only one fetch in flight at a
   * time.
   */
  private receiver: FetchReceiver | undefined;

  constructor(fanOut: Fetcher, readers: ConnectionReaders, options: ReaderOptions) {
    this.fanOut = fanOut;
    this.readers = readers;
    this.options = options;
  }

  get isFiltered(): boolean {
    const { filter, tp } = this.options;
    return (filter ?? this.readers.access.allowedKeys('read', tp.topic)) !== undefined;
  }

  fetch(request: FetchRequest, receiver: FetchReceiver): void {
    const { readers, options } = this;
    if (this.isClosed) return receiver.failed(CLOSED);
    try {
      readers.access.check('read', topicOf(request));
    } catch (error) {
      return receiver.failed(error);
    }
    this.receiver = receiver;
    if (this.isFiltered) this.filtered ??= readers.open(options);
    else this.closeFiltered();
    this.fanOut.fetch(request, this, this.filtered);
  }

  /** Fails the fetch in flight, and any later one. */
  close(): void {
    this.isClosed = true;
    this.closeFiltered();
    this.failed(CLOSED);
  }

  fetched(shared: FetchResult): void {
    if (this.isClosed) return;
    let result: FetchResult;
    try {
      result = this.visiblePart(shared);
    } catch (error) {
      // The leader has responded, so the wait until now was no stall.
      return this.failed(error, Infinity);
    }
    this.takeReceiver()?.fetched(result);
  }

  failed(error: unknown, dueMs?: number): void {
    this.takeReceiver()?.failed(error, dueMs);
  }

  private visiblePart(shared: FetchResult): FetchResult {
    const { access } = this.readers;
    const { tp, filter } = this.options;
    if (isOnlyProgress(shared)) {
      access.check('read', topicOf(tp));
      return shared;
    }
    const result = allowedPart(access, tp.topic, shared);
    return filter ? { ...result, batches: keepKeys(result.batches, [filter]) } : result;
  }

  private closeFiltered(): void {
    if (this.filtered) this.readers.close(this.filtered);
    this.filtered = undefined;
  }

  /**
   * Returns the receiver and drops the reference to it. The receiver can hold a promise for the
   * fetch result, so keeping the reference would keep that result in memory.
   */
  private takeReceiver(): FetchReceiver | undefined {
    const { receiver } = this;
    this.receiver = undefined;
    return receiver;
  }
}

/** True if the result has no records, and only moves the reader's position. */
export function isOnlyProgress({ batches }: FetchResult): boolean {
  return batches.length === 1 && batches[0]!.length === BATCH_HEADER_BYTES;
}
