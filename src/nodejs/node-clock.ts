import { channel } from 'node:diagnostics_channel';
import type { Clock, Timer } from '../platform/clock.ts';
import { startLongTimer } from '../platform/long-timer.ts';

/**
 * Captures Node's real timers. Otherwise a test that installs fake timers would freeze the brokers
 * in its process.
 */
const { setTimeout, clearTimeout, setImmediate, Date, performance } = globalThis;
const monotonic = performance.now.bind(performance);

/** Node publishes every accepted socket here, before any TLS handshake. */
const accepts = channel('net.server.socket');
let accepted: number | undefined;

export class NodeClock implements Clock {
  private readonly late: ((ms: number) => void) | undefined;

  /** `late` is called for each timer with how many milliseconds late it fired. */
  constructor(late?: (ms: number) => void) {
    this.late = late;
  }

  now(): number {
    return Date.now();
  }

  monotonic(): number {
    return monotonic();
  }

  setTimer(delayMs: number, fire: () => void): Timer {
    return startLongTimer(delayMs, fire, (stepMs, next) => {
      const handle = setTimeout(this.timed(stepMs, next), stepMs);
      return () => clearTimeout(handle);
    });
  }

  nextTurn(): Promise<void> {
    return new Promise((resolve) => setImmediate(resolve));
  }

  acceptedConnections(): number {
    if (accepted === undefined) accepts.subscribe(() => (accepted = accepted! + 1));
    return (accepted ??= 0);
  }

  private timed(delayMs: number, fire: () => void): () => void {
    const { late } = this;
    if (late === undefined) return fire;
    const dueMs = this.monotonic() + delayMs;
    return () => {
      late(this.monotonic() - dueMs);
      fire();
    };
  }
}
