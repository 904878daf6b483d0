/**
 * Holds back a connection's writes, or its fetches, while the broker throttles the client (KIP-219).
 * Topics then take turns, each in call order. A held request has not left the client, so it can still fail
 * with a definite error.
 */
import { quotaExceeded, type ByteRate } from '../../model/quota-error.ts';
import type { Clock, Timer } from '../../platform/clock.ts';

interface Held {
  readonly payload: Uint8Array;
  readonly send: () => void;
  readonly reject: (error: Error) => void;
}

const HELD_MAX = 65_536;
/** A request without a response stops counting after this long, so it cannot block the others. */
const WINDOW_MS = 1000;

export class RequestThrottle {
  private readonly limit: ByteRate;
  private readonly clock: Clock;
  /** By topic. The first one has the next turn. */
  private readonly held = new Map<string, Set<Held>>();
  private heldCount = 0;
  /** One second of the quota. Sending more at once could get requests rejected. */
  windowBytes = Infinity;
  private inFlightBytes = 0;
  private wait: Timer | undefined;

  constructor(limit: ByteRate, clock: Clock) {
    this.limit = limit;
    this.clock = clock;
  }

  get hasQuota(): boolean {
    return this.windowBytes < Infinity;
  }

  /** True if a new request would be held. */
  get isHolding(): boolean {
    return this.wait !== undefined || this.inFlightBytes >= this.windowBytes;
  }

  /** Applies a notice from the broker. A `bytesPerSecond` of 0 means no quota. */
  update(waitMs: number, bytesPerSecond: number): void {
    this.windowBytes = bytesPerSecond || Infinity;
    this.wait?.cancel();
    this.wait =
      waitMs > 0 ? this.clock.setTimer(waitMs, () => this.update(0, bytesPerSecond)) : undefined;
    this.release();
  }

  /** Calls `send` synchronously, unless the request is held. */
  run<T>(payload: Uint8Array, send: () => Promise<T>, topic = ''): Promise<T> {
    if (!this.isHolding) return this.hasQuota ? this.count(payload.length, send()) : send();
    return new Promise((resolve, reject) => {
      if (this.heldCount >= HELD_MAX) throw quotaExceeded(this.limit, 0);
      const request = { payload, reject, send: () => resolve(this.count(payload.length, send())) };
      this.held.set(topic, (this.held.get(topic) ?? new Set<Held>()).add(request));
      this.heldCount += 1;
    });
  }

  /** Rejects the request with this payload, and returns true, if it has not been sent yet. */
  withdraw(payload: Uint8Array | undefined, topic = ''): boolean {
    const requests = this.held.get(topic);
    const request = [...(requests ?? [])].find((one) => one.payload === payload);
    if (request === undefined) return false;
    request.reject(quotaExceeded(this.limit, 0));
    this.heldCount -= 1;
    return requests!.delete(request);
  }

  /** Rejects the held requests as unsent, because the connection has ended. */
  stop(): void {
    for (const requests of this.held.values()) {
      for (const { reject } of requests) reject(quotaExceeded(this.limit, 0));
    }
    this.held.clear();
    this.heldCount = 0;
    this.update(0, 0);
  }

  private release(): void {
    if (this.isHolding) return;
    // Small requests go first, or each would wait for a batch of every other topic. They get only half
    // of the window, so that the turns go on.
    for (const requests of this.held.values()) {
      for (const request of requests) {
        if (this.inFlightBytes + request.payload.length > this.windowBytes / 2) break;
        this.sendHeld(requests, request);
      }
    }
    this.takeTurns();
  }

  private takeTurns(): void {
    for (const [topic, requests] of this.held) {
      if (this.isHolding) return;
      this.held.delete(topic);
      const [request] = requests;
      if (requests.size > 1) this.held.set(topic, requests);
      if (request) this.sendHeld(requests, request);
    }
  }

  private sendHeld(requests: Set<Held>, request: Held): void {
    requests.delete(request);
    this.heldCount -= 1;
    request.send();
  }

  private count<T>(bytes: number, response: Promise<T>): Promise<T> {
    let counted = bytes;
    this.inFlightBytes += counted;
    const done = (): void => {
      timer.cancel();
      this.inFlightBytes -= counted;
      counted = 0;
      this.release();
    };
    const timer = this.clock.setTimer(WINDOW_MS, done);
    response.then(done, done);
    return response;
  }
}
