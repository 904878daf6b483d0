/**
 * Moves a client away from a broker that cannot reach all of the running brokers. Kafka's protocol
 * has no error for that: a client keeps asking the broker that it is connected to. So the broker
 * closes a connection that it cannot serve, and the client turns to another one from the Metadata
 * response. A connection that uses only reachable leaders stays open.
 */
import type { Connectivity } from '../../cluster/leaders/connectivity.ts';
import type { Clock } from '../../platform/clock.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import { Disconnect } from './connection-errors.ts';

export interface ClientRedirectModules {
  readonly connectivity: () => Connectivity;
  readonly clock: Clock;
  /** Closes the connection once the requests in flight have their responses. */
  readonly drain: (reason: string) => void;
  readonly end: (reason: string) => void;
}

/** How long requests may wait for an unreachable leader. An election takes less. */
const WAIT_MS_MAX = 2000;
const HOLD_MS_MAX = 15_000;
const DISCONNECT_MS = 100;
export const UNREACHABLE_BROKERS = 'this broker cannot reach all other brokers; try another one';
/** Over a WebSocket, kafkajs refreshes its metadata only after a close that is not an error. */
export const REDIRECT_CLOSE_CODE = CLOSE.goingAway;

export class ClientRedirect {
  private readonly modules: ClientRedirectModules;
  /** For each request in flight, a function that tells whether it lacks a leader. */
  private readonly requests = new Set<() => boolean>();
  private waitingSinceMs: number | undefined;
  private shouldDrain = false;
  private hasSeenMetadata = false;

  constructor(modules: ClientRedirectModules) {
    this.modules = modules;
  }

  /**
   * Call this when a response cannot name a leader. The connection closes at the next `check`,
   * because a request that follows the response at once must not fail.
   */
  respondedWithoutLeader(): void {
    this.shouldDrain = this.modules.connectivity().isPartial();
  }

  /** Call this once for each Metadata request. */
  isFirstMetadata(): boolean {
    const isFirst = !this.hasSeenMetadata;
    this.hasSeenMetadata = true;
    return isFirst;
  }

  /**
   * Closes the connection in place of a response. The delay lets the writes in flight get theirs, and
   * paces a client that finds no better broker.
   */
  async disconnect(reason: string): Promise<never> {
    this.modules.drain(reason);
    await sleep(this.modules.clock, DISCONNECT_MS);
    throw new Disconnect(reason, REDIRECT_CLOSE_CODE);
  }

  /** On a broker that is cut off, resolves with undefined instead of waiting for an election. */
  unlessCutOff<T>(lookup: Promise<T>): Promise<T | undefined> {
    const { clock, connectivity } = this.modules;
    if (!connectivity().isCutOff()) return lookup;
    return withTimeout(clock, DISCONNECT_MS, lookup, () => undefined);
  }

  /** Holds a request while `isBehind`, for about twice the time that the controller takes to move. */
  async holdWhile(isBehind: () => boolean): Promise<void> {
    const { clock } = this.modules;
    const endMs = clock.monotonic() + HOLD_MS_MAX;
    while (isBehind() && clock.monotonic() < endMs) await sleep(clock, DISCONNECT_MS);
  }

  /** Ends the connection if `lacksLeader` stays true, during this request or across several. */
  async during<T>(response: Promise<T>, lacksLeader: () => boolean): Promise<T> {
    this.requests.add(lacksLeader);
    if (this.modules.connectivity().isPartial()) this.checkRequests();
    else this.waitingSinceMs = undefined;
    try {
      return await response;
    } finally {
      this.requests.delete(lacksLeader);
    }
  }

  /** Call this periodically while the broker's connectivity is partial. */
  check(): void {
    if (this.requests.size > 0) this.checkRequests();
    if (this.shouldDrain) this.modules.drain(UNREACHABLE_BROKERS);
  }

  private checkRequests(): void {
    if (![...this.requests].some((lacksLeader) => lacksLeader())) {
      this.waitingSinceMs = undefined;
      return;
    }
    const nowMs = this.modules.clock.monotonic();
    this.waitingSinceMs ??= nowMs;
    if (nowMs - this.waitingSinceMs >= WAIT_MS_MAX) this.modules.end(UNREACHABLE_BROKERS);
  }
}
