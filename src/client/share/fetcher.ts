/** Sends a share consumer's fetch requests over one connection, one at a time. */
import type { FetchResponse } from '../../api/share/requests.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { askShare } from './send-request.ts';
import { lockMsOf, type MemberContext } from './context.ts';

const FETCH_BYTES_MAX = 8 * 1024 * 1024;
/**
 * The maximum number of records that one fetch requests. It matches the broker's default upper
 * limit on record locks per partition (`group.share.max.partition.max.record.locks`).
 */
const RECORDS_MAX = 10_000;
const WAIT_MS_MAX = 5000;

export interface FetchLimits {
  readonly recordsMax: number;
  readonly aheadMax: number;
  readonly fetchNumber: number;
  readonly firstLostFetch: number | undefined;
}

export class Fetcher {
  /**
   * True from the start of a fetch until the consumer's main loop has handled the result. That loop
   * (share-run.ts) sets and clears this flag.
   */
  isBusy = false;
  private readonly context: MemberContext;
  private readonly connection: FlotillaConnection;
  private isAwaiting = false;
  private isClosed = false;

  constructor(context: MemberContext, connection: FlotillaConnection) {
    this.context = context;
    this.connection = connection;
    void connection.closed.then(() => (this.isClosed = true));
  }

  get isOpen(): boolean {
    return !this.isClosed;
  }

  /**
   * If the broker throttles fetches, returns a promise for the end of that time. The connection
   * must not hold a share fetch itself, because `release` could overtake it.
   */
  throttled(): Promise<unknown> | undefined {
    const { fetches } = this.connection;
    if (!fetches.isHolding) return undefined;
    return fetches.run(new Uint8Array(), () => Promise.resolve()).catch(() => undefined);
  }

  /**
   * Sends one share fetch request and returns its response. Returns undefined if `release` was
   * called before the response arrived, in which case the broker has taken the records back.
   */
  async fetch(wanted: FetchLimits): Promise<FetchResponse | undefined> {
    const { recordsMax, aheadMax, fetchNumber, firstLostFetch } = wanted;
    const { cluster, groupId, memberId, topics } = this.context;
    const request = {
      kind: 'fetch',
      groupId,
      memberId,
      topics,
      recordsMax: Math.min(recordsMax, RECORDS_MAX),
      aheadMax: Math.min(aheadMax, RECORDS_MAX),
      fetchNumber,
      firstLostFetch,
      bytesMax: FETCH_BYTES_MAX,
      waitMsMax: WAIT_MS_MAX,
      lockMs: lockMsOf(this.context),
      prefersCommitted: true,
      keepsLocks: true,
    } as const;
    this.isAwaiting = true;
    try {
      const response = await cluster.send('ShareFetch', this.connection, (broker) =>
        askShare<'fetch'>(broker, request),
      );
      return this.isAwaiting ? response : undefined;
    } catch (error) {
      // After a timeout, the broker may have locked records for this worker that the worker never
      // received. Only closing the connection reliably releases those records.
      if (typeOf(error) === 'REQUEST_TIMED_OUT') void this.connection.close();
      throw error;
    } finally {
      this.isAwaiting = false;
    }
  }

  /**
   * Tells the broker that the worker has stopped fetching on this connection. The broker then ends
   * any waiting fetch, and detaches the worker's record locks from the connection. If the broker is
   * shutting down, it waits for this request before it closes the connection. This method never
   * rejects.
   */
  async release(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    const { cluster, groupId, memberId } = this.context;
    const request = {
      kind: 'release',
      groupId,
      memberId,
      ignoresLastFetch: this.isAwaiting,
    } as const;
    this.isAwaiting = false;
    await cluster
      .send('ShareAcknowledge', this.connection, (broker) => askShare(broker, request))
      .catch(() => this.connection.close());
  }
}
