/**
 * Tracks one client's in-flight requests and the memory that they hold. When they exceed the
 * limits, the session stops reading from the connection.
 *
 * A leader that is cut off from its followers may hold a write for the whole request timeout. To
 * keep the connection usable, a write whose partition makes no progress is marked as stuck and no
 * longer counts against the limits. Memory stays bounded, because the batch is in the log or at
 * another broker, where other limits apply. A write that may still be waiting for its append keeps
 * its part of the gateway's memory budget.
 */
import type { WriteOrigin } from '../../api/broker-api.ts';
import type { RequestKind } from '../../protocol/client-frame.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { SessionLimits } from './limits.ts';
import type { ByteBudget } from '../memory/byte-budget.ts';

interface NewRequest {
  readonly kind: RequestKind;
  readonly frameBytes: number;
  /** How many bytes a fetch may return. */
  readonly fetchBytes: number;
  /** The partition that a write goes to. */
  readonly partition: TopicPartition | undefined;
}

interface Request extends NewRequest {
  /**
   * True while the request's bytes count against the gateway's memory budget. They are released as
   * soon as the broker has executed the request, even if the response is sent later.
   */
  holdsMemory: boolean;
  /**
   * True for a write to a partition that has stopped making progress. Such a write no longer counts
   * against the limits.
   */
  isStuck: boolean;
}

export interface InFlightRequestsModules {
  readonly clock: Clock;
  /** The memory budget for requests, which all sessions of a gateway share. */
  readonly budget: ByteBudget;
  /** Called when the number of requests that count against the in-flight limit has decreased. */
  readonly relieved: () => void;
  /** Aborted when the connection closes. */
  readonly closed?: AbortSignal;
}

/**
 * If a partition makes no progress for this long, its pending writes are marked as stuck and no
 * longer count against the in-flight limits. This must be longer than a leader election. Writes
 * that are waiting for an election still hold memory, so they must still be counted.
 */
const STUCK_MS = 1500;
/**
 * Stuck writes do not count against `requestsInFlightMax` and `bytesInFlightMax`. Even so, all
 * requests in flight, and the memory that they hold, are capped at this multiple of those limits.
 */
const REQUESTS_OF_ALL_KINDS = 4;

export class InFlightRequests {
  readonly origin: WriteOrigin;
  private readonly limits: SessionLimits;
  private readonly modules: InFlightRequestsModules;
  private readonly requests = new Map<number, Request>();
  private frameBytes = 0;
  /** The part of the gateway's memory budget that this connection holds. */
  private heldBytes = 0;
  private lastBytes = 0;
  private fetches = 0;
  private fetchBytes = 0;
  private stuck = 0;
  /**
   * For each partition, its oldest unanswered write as of the last check for stuck writes. It is
   * used to detect partitions that make no progress.
   */
  private oldest = new Map<string, Request>();
  private timer: Timer | undefined;
  private readonly check = (): void => this.watch();

  constructor(limits: SessionLimits, modules: InFlightRequestsModules) {
    this.limits = limits;
    this.modules = modules;
    this.origin = { waitingWrites: 0, closed: modules.closed };
  }

  /** Whether the session should pause reading. */
  get isFull(): boolean {
    const { requestsInFlightMax, bytesInFlightMax } = this.limits;
    return (
      this.requests.size - this.stuck >= requestsInFlightMax ||
      this.requests.size >= REQUESTS_OF_ALL_KINDS * requestsInFlightMax ||
      this.frameBytes >= bytesInFlightMax ||
      this.heldBytes >= REQUESTS_OF_ALL_KINDS * bytesInFlightMax ||
      this.isOverBudget
    );
  }

  get isOverBudget(): boolean {
    return this.modules.budget.isExhaustedFor(this.heldBytes, this.lastBytes);
  }

  /**
   * The number of requests in flight that a draining session must respond to before it closes.
   * Fetches are excluded, because the client can get the records from another broker.
   */
  get promised(): number {
    return this.requests.size - this.fetches;
  }

  has(correlationId: number): boolean {
    return this.requests.has(correlationId);
  }

  add(correlationId: number, { kind, frameBytes, fetchBytes, partition }: NewRequest): void {
    const { budget } = this.modules;
    if (this.requests.size === 0) budget.enter(this.check);
    // Copy field by field, because spreading costs microseconds and this runs for every request.
    const request = { kind, frameBytes, fetchBytes, partition, holdsMemory: true, isStuck: false };
    this.requests.set(correlationId, request);
    this.frameBytes += frameBytes;
    this.fetchBytes += fetchBytes;
    if (kind === 'fetch') this.fetches += 1;
    this.heldBytes += frameBytes;
    this.lastBytes = frameBytes;
    budget.take(frameBytes);
  }

  remove(correlationId: number): void {
    const request = this.requests.get(correlationId);
    if (request === undefined) return;
    this.free(request);
    this.requests.delete(correlationId);
    if (request.isStuck) this.stuck -= 1;
    else this.frameBytes -= request.frameBytes;
    this.fetchBytes -= request.fetchBytes;
    if (request.kind === 'fetch') this.fetches -= 1;
    if (this.requests.size > 0) return;
    this.modules.budget.leave(this.check);
    this.timer?.cancel();
    this.timer = undefined;
  }

  /**
   * Starts a timer that checks for stuck writes, which are writes to a partition that makes no
   * progress. Called when this session or another one has paused reading because too many requests
   * or bytes are in flight.
   */
  watch(): void {
    if (this.timer !== undefined) return;
    this.oldest = this.oldestWrites();
    if (this.oldest.size === 0) return;
    this.timer = this.modules.clock.setTimer(STUCK_MS, () => this.markStuckWrites());
  }

  /**
   * Returns the byte limit for a new fetch. The limit shrinks as other fetches and unsent responses
   * use up the connection's budget.
   *
   * Throws if too many fetches are in flight. A byte limit alone would not bound memory, because
   * every fetch can return one whole batch, however large.
   */
  fetchShare(wantedBytes: number, unsentBytes: number): number {
    const { fetchesInFlightMax, fetchBytesInFlight, fetchBytesMax, fetchBytesLeast } = this.limits;
    if (this.fetches >= fetchesInFlightMax) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${fetchesInFlightMax} fetches are in flight on this connection, the maximum; wait for a response first.`,
      );
    }
    const bytesLeft = fetchBytesInFlight - this.fetchBytes - unsentBytes;
    return Math.min(wantedBytes, fetchBytesMax, Math.max(bytesLeft, fetchBytesLeast));
  }

  /**
   * If a partition has not completed any write since the last check, marks its pending writes as
   * stuck.
   */
  private markStuckWrites(): void {
    this.timer = undefined;
    const isStuck = ({ partition }: Request): boolean =>
      this.oldest.get(showTopicPartition(partition!))?.holdsMemory === true;
    const stuck = [...this.writes()].filter(isStuck);
    for (const request of stuck) {
      if (request.isStuck) continue;
      request.isStuck = true;
      this.stuck += 1;
      this.frameBytes -= request.frameBytes;
    }
    // Free the memory in a separate loop, after all stuck writes have been marked.
    //
    // Freeing memory can synchronously resume other sessions. If they exhaust the shared memory
    // budget again, this session's `watch` is called before this loop has finished. Any write that
    // was not yet marked would then be tracked as an ordinary pending write.
    if (this.origin.waitingWrites === 0) for (const request of stuck) this.free(request);
    if (stuck.length > 0) this.modules.relieved();
    if (this.isFull) this.watch();
  }

  private free(request: Request): void {
    if (!request.holdsMemory) return;
    request.holdsMemory = false;
    this.heldBytes -= request.frameBytes;
    this.modules.budget.giveBack(request.frameBytes);
  }

  private oldestWrites(): Map<string, Request> {
    const oldest = new Map<string, Request>();
    for (const request of this.writes()) {
      const name = showTopicPartition(request.partition!);
      if (!oldest.has(name)) oldest.set(name, request);
    }
    return oldest;
  }

  /** The writes that the broker is executing and that hold memory. */
  private *writes(): Iterable<Request> {
    for (const request of this.requests.values()) {
      if (request.partition && request.holdsMemory) yield request;
    }
  }
}
