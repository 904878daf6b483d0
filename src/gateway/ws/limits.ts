/**
 * Resource limits for WebSocket clients. All are enabled by default. The handshake (hello) response
 * reports the limits that the client needs to know.
 */
import { SETTINGS } from '../../config/settings.ts';
import type { SendQueueLimits } from '../memory/send-queue.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

export interface SessionLimits extends SendQueueLimits {
  /** The maximum size of a frame that contains a produce request. */
  readonly frameBytesMax: number;
  /**
   * The size limit for requests other than produce. It is lower because decoding can turn 2 bytes
   * into an object of 40 bytes or more.
   */
  readonly requestBytesMax: number;
  /**
   * The time within which a client must send its handshake (hello) request, and log in if the
   * listener requires that.
   */
  readonly helloMsMax: number;
  /**
   * The total number of bytes that a client may send before it has logged in. The limit is large
   * enough for a login token.
   */
  readonly unauthenticatedBytesMax: number;
  /** At this many requests in flight, the broker stops reading until it has responded to one. */
  readonly requestsInFlightMax: number;
  readonly bytesInFlightMax: number;
  readonly fetchesInFlightMax: number;
  readonly fetchBytesMax: number;
  /**
   * The byte budget that all fetches of a connection share. When it is exhausted, each fetch still
   * gets `fetchBytesLeast`.
   */
  readonly fetchBytesInFlight: number;
  readonly fetchBytesLeast: number;
  readonly waitMsMax: number;
  /** The default timeout of a write. */
  readonly produceTimeoutMs: number;
  readonly produceTimeoutMsMax: number;
  readonly subscriptionsMax: number;
  readonly watchesMax: number;
  /**
   * A client can watch a JSON view, which the broker then refreshes periodically. This is the
   * shortest refresh interval that a client can get.
   */
  readonly watchMsLeast: number;
}

/**
 * The default limits, for tests and simulations. A limit that has a broker setting uses that
 * setting's default. A real broker passes its configured values instead.
 */
export const SESSION_LIMITS: SessionLimits = {
  frameBytesMax: SETTINGS['frame.max.bytes'].default,
  requestBytesMax: MIB,
  helloMsMax: SETTINGS['websocket.hello.timeout.ms'].default,
  unauthenticatedBytesMax: 128 * KIB,
  requestsInFlightMax: SETTINGS['connection.inflight.max.requests'].default,
  bytesInFlightMax: SETTINGS['connection.inflight.max.bytes'].default,
  fetchesInFlightMax: 128,
  fetchBytesMax: 8 * MIB,
  fetchBytesInFlight: 32 * MIB,
  fetchBytesLeast: 256 * KIB,
  waitMsMax: 60_000,
  produceTimeoutMs: 30_000,
  produceTimeoutMsMax: 300_000,
  unsentBytesMax: SETTINGS['websocket.buffered.max.bytes'].default,
  stallMsMax: SETTINGS['websocket.slow.reader.timeout.ms'].default,
  subscriptionsMax: 10_000,
  watchesMax: 32,
  watchMsLeast: 250,
  pushBytesMax: MIB,
};

/** The maximum number of subscriptions of all clients of a broker together. */
export const SUBSCRIPTIONS_OF_ALL_MAX = SETTINGS['subscriptions.max'].default;

/** Counts and limits the subscriptions of all sessions of a gateway. */
export class Allowance {
  private readonly most: number;
  private used = 0;

  constructor(most: number) {
    this.most = most;
  }

  get taken(): number {
    return this.used;
  }

  /** What a client is told when `take` fails. */
  get refusal(): string {
    return `This broker has reached its maximum of ${this.most} subscriptions, one for each partition that a client reads; close some readers, add brokers, or raise subscriptions.max.`;
  }

  /** Increments the counter and returns true, or returns false if it is already at the limit. */
  take(): boolean {
    if (this.used >= this.most) return false;
    this.used += 1;
    return true;
  }

  giveBack(): void {
    this.used -= 1;
  }
}
