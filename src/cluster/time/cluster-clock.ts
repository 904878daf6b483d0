/**
 * The clock that a broker gives to all its parts. Its date is the cluster's (cluster-time.ts), so
 * that one wrong machine clock affects neither the times that are stored nor what they are compared
 * with. Timers and the monotonic time are the machine's.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { ClusterTime } from './cluster-time.ts';

export class ClusterClock implements Clock {
  readonly nextTurn?: () => Promise<void>;
  private readonly machineClock: Clock;
  private time: ClusterTime | undefined;

  constructor(machineClock: Clock) {
    this.machineClock = machineClock;
    if (machineClock.nextTurn) this.nextTurn = machineClock.nextTurn.bind(machineClock);
  }

  /** Until this call, the date is the machine's. */
  follow(time: ClusterTime): void {
    this.time = time;
  }

  now(): number {
    return this.time?.date() ?? this.machineClock.now();
  }

  checkJump(): Promise<void> | undefined {
    return this.time?.checkJump();
  }

  monotonic(): number {
    return this.machineClock.monotonic();
  }

  acceptedConnections(): number {
    return this.machineClock.acceptedConnections?.() ?? 0;
  }

  setTimer(delayMs: number, fire: () => void): Timer {
    return this.machineClock.setTimer(delayMs, fire);
  }
}
