/** What one client may cost. All are on by default; a hello tells the client those that it must know. */
import { SETTINGS } from '../../config/settings.ts';
import type { OutboxLimits } from '../outbox.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

export interface SessionLimits extends OutboxLimits {
  /** The limit for a frame with a produce request. */
  readonly frameBytesMax: number;
  /** The limit for every other request, because decoding can turn 2 bytes into an object of 40 or more. */
  readonly requestBytesMax: number;
  /** The time for the hello, and for the login if the listener wants one. */
  readonly helloMsMax: number;
  /** For all frames of a client that is still to log in. A token is smaller. */
  readonly unauthenticatedBytesMax: number;
  /** At this number of requests, the broker reads no more until it has answered one. */
  readonly requestsInFlightMax: number;
  readonly bytesInFlightMax: number;
  readonly fetchesInFlightMax: number;
  readonly fetchBytesMax: number;
  /** Shared by the fetches of a connection; beyond it each still gets `fetchBytesLeast`. */
  readonly fetchBytesInFlight: number;
  readonly fetchBytesLeast: number;
  readonly waitMsMax: number;
  /** The time-out of a write that names none. */
  readonly produceTimeoutMs: number;
  readonly produceTimeoutMsMax: number;
  readonly subscriptionsMax: number;
  readonly watchesMax: number;
  /** The shortest interval at which a view is looked at. */
  readonly watchMsLeast: number;
}

/** What has a setting has its default here, for tests and simulations; a broker brings its own values. */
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

/** The most subscriptions that all clients of a broker have together. */
export const SUBSCRIPTIONS_OF_ALL_MAX = 100_000;

/** Counts things that all sessions of a door share, up to a limit. */
export class Allowance {
  private readonly most: number;
  private used = 0;

  constructor(most: number) {
    this.most = most;
  }

  get taken(): number {
    return this.used;
  }

  /** False when all are taken. */
  take(): boolean {
    if (this.used >= this.most) return false;
    this.used += 1;
    return true;
  }

  giveBack(): void {
    this.used -= 1;
  }
}
