/**
 * The requests of one client that are not answered yet, and what they hold. When too much is held, nothing is read. So a
 * write stops counting when its partition answers no more: its leader may be cut off from the others and wait for them up
 * to the time that the request allows. By then its batch is in the log or with another broker, which have their own bounds.
 */
import type { RequestKind } from '../../protocol/client-frame.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { SessionLimits } from './limits.ts';
import type { ByteBudget } from '../byte-budget.ts';

interface NewRequest {
  readonly kind: RequestKind;
  readonly frameBytes: number;
  /** How many bytes a fetch may return. */
  readonly fetchBytes: number;
  /** The partition that a write goes to. */
  readonly partition: TopicPartition | undefined;
}

interface Request extends NewRequest {
  /** Counts for the door: until the broker is done with it, even if the client has to wait for its answer. */
  holdsMemory: boolean;
  /** Counts no more. */
  isStuck: boolean;
}

export interface InFlightModules {
  readonly clock: Clock;
  /** Shared by the sessions of a door. */
  readonly budget: ByteBudget;
  /** Called when fewer requests count against the limit. */
  readonly relieved: () => void;
}

/** A write counts as stuck after this time: longer than an election, during which writes wait in memory. */
const STUCK_MS = 1500;
/** Requests that count and those that do not, in relation to the limit for those that do. */
const REQUESTS_OF_ALL_KINDS = 4;

export class InFlight {
  private readonly limits: SessionLimits;
  private readonly modules: InFlightModules;
  private readonly requests = new Map<number, Request>();
  private frameBytes = 0;
  private fetches = 0;
  private fetchBytes = 0;
  private stuck = 0;
  /** The oldest unanswered write to each partition when they were looked at last. */
  private oldest = new Map<string, Request>();
  private timer: Timer | undefined;
  private readonly look = (): void => this.watch();

  constructor(limits: SessionLimits, modules: InFlightModules) {
    this.limits = limits;
    this.modules = modules;
  }

  /** Whether the session should read no more for now. */
  get isFull(): boolean {
    const { requestsInFlightMax, bytesInFlightMax } = this.limits;
    return (
      this.requests.size - this.stuck >= requestsInFlightMax ||
      this.requests.size >= REQUESTS_OF_ALL_KINDS * requestsInFlightMax ||
      this.frameBytes >= bytesInFlightMax ||
      this.modules.budget.isExhausted
    );
  }

  /** How many requests need their answer. A fetch only waits for records, which the client can also get elsewhere. */
  get promised(): number {
    return this.requests.size - this.fetches;
  }

  has(correlationId: number): boolean {
    return this.requests.has(correlationId);
  }

  add(correlationId: number, { kind, frameBytes, fetchBytes, partition }: NewRequest): void {
    const { budget } = this.modules;
    if (this.requests.size === 0) budget.enter(this.look);
    // Field by field: spreading costs microseconds, and this runs for every request.
    const request = { kind, frameBytes, fetchBytes, partition, holdsMemory: true, isStuck: false };
    this.requests.set(correlationId, request);
    this.frameBytes += frameBytes;
    this.fetchBytes += fetchBytes;
    if (kind === 'fetch') this.fetches += 1;
    budget.take(frameBytes);
  }

  /** The memory of the request is free, even if the client has to wait for its answer. */
  executed(correlationId: number): void {
    this.free(this.requests.get(correlationId));
  }

  remove(correlationId: number): void {
    const request = this.requests.get(correlationId);
    if (request === undefined) return;
    this.requests.delete(correlationId);
    if (request.isStuck) this.stuck -= 1;
    else this.frameBytes -= request.frameBytes;
    this.fetchBytes -= request.fetchBytes;
    if (request.kind === 'fetch') this.fetches -= 1;
    if (this.requests.size > 0) return;
    this.modules.budget.leave(this.look);
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** Somebody is not read from, because of what is in flight. */
  watch(): void {
    if (this.timer !== undefined) return;
    this.oldest = this.oldestWrites();
    if (this.oldest.size === 0) return;
    this.timer = this.modules.clock.setTimer(STUCK_MS, () => this.passOver());
  }

  /**
   * How many bytes one more fetch may return, considering those under way and not sent yet. Every fetch may return one
   * whole batch whatever its limit, so their number has a limit too.
   */
  fetchShare(wantedBytes: number, unsentBytes: number): number {
    const { fetchesInFlightMax, fetchBytesInFlight, fetchBytesMax, fetchBytesLeast } = this.limits;
    if (this.fetches >= fetchesInFlightMax) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${fetchesInFlightMax} fetches are in flight on this connection, the maximum; wait for an answer first.`,
      );
    }
    const room = fetchBytesInFlight - this.fetchBytes - unsentBytes;
    return Math.min(wantedBytes, fetchBytesMax, Math.max(room, fetchBytesLeast));
  }

  /** Writes to a partition that has answered none since the last look count no more. */
  private passOver(): void {
    this.timer = undefined;
    const isStuck = ({ partition }: Request): boolean =>
      this.oldest.get(showTopicPartition(partition!))?.holdsMemory === true;
    const stuck = [...this.writes()].filter(isStuck);
    for (const request of stuck) {
      request.isStuck = true;
      this.stuck += 1;
      this.frameBytes -= request.frameBytes;
    }
    // Others may read on at once, and fill this again.
    for (const request of stuck) this.free(request);
    if (stuck.length > 0) this.modules.relieved();
    if (this.isFull) this.watch();
  }

  private free(request: Request | undefined): void {
    if (request?.holdsMemory !== true) return;
    request.holdsMemory = false;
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

  /** The writes that the broker works on and that count against the limit. */
  private *writes(): Iterable<Request> {
    for (const request of this.requests.values()) {
      if (request.partition && request.holdsMemory && !request.isStuck) yield request;
    }
  }
}
