import { BrokerError } from '../../model/errors.ts';
import type { Timer } from '../../platform/clock.ts';
import type { ServerFrame } from '../../protocol/client-frame.ts';

interface Pending {
  readonly resolve: (frame: ServerFrame) => void;
  readonly reject: (error: BrokerError) => void;
  readonly timer: Timer;
}

interface RequestTimers {
  setTimer(timeoutMs: number, expire: () => void, requestBytes?: number): Timer;
}

const CORRELATION_ID_MAX = 0xffff_ffff;
/**
 * The maximum number of in-flight requests on a connection. It stops a caller that keeps sending
 * requests without awaiting the responses.
 */
const PENDING_MAX = 65_536;

/** The requests that are waiting for a response. Each one completes exactly once. */
export class PendingRequests {
  clock: RequestTimers;
  private readonly isTaken: (id: number) => boolean;
  private readonly requests = new Map<number, Pending>();
  private lastId = 0;

  /**
   * `isTaken` reports whether a correlation id is still in use elsewhere, for example by an open
   * subscription. `nextId` skips such ids.
   */
  constructor(clock: RequestTimers, isTaken: (id: number) => boolean) {
    this.clock = clock;
    this.isTaken = isTaken;
  }

  get size(): number {
    return this.requests.size;
  }

  /** Returns a correlation id that is neither 0 nor in use. */
  nextId(): number {
    if (this.requests.size >= PENDING_MAX) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${PENDING_MAX} requests are in flight on this connection, the maximum; wait for responses first.`,
      );
    }
    do {
      this.lastId = this.lastId === CORRELATION_ID_MAX ? 1 : this.lastId + 1;
    } while (this.requests.has(this.lastId) || this.isTaken(this.lastId));
    return this.lastId;
  }

  add(id: number, timeoutMs: number, requestBytes?: number): Promise<ServerFrame> {
    return new Promise((resolve, reject) => {
      const timer = this.clock.setTimer(
        timeoutMs,
        () =>
          this.reject(
            id,
            new BrokerError(
              'REQUEST_TIMED_OUT',
              `The broker did not respond within ${timeoutMs} ms.`,
            ),
          ),
        requestBytes,
      );
      this.requests.set(id, { resolve, reject, timer });
    });
  }

  /**
   * Completes the request with its response. If the request is no longer pending, for example
   * because it timed out, the response is dropped.
   */
  resolve(id: number, frame: ServerFrame): void {
    this.take(id)?.resolve(frame);
  }

  reject(id: number, error: BrokerError): void {
    this.take(id)?.reject(error);
  }

  rejectAll(error: BrokerError): void {
    for (const id of [...this.requests.keys()]) this.reject(id, error);
  }

  private take(id: number): Pending | undefined {
    const request = this.requests.get(id);
    request?.timer.cancel();
    this.requests.delete(id);
    return request;
  }
}
