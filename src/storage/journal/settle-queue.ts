/**
 * Lets logs copy their entries out of the journal one at a time. Copies that run together fill the
 * disk's queue, and every append then waits behind all of them.
 */
import type { Clock } from '../../platform/clock.ts';
import type { JournalMember } from './journal-member.ts';

/** A log waits no longer than this for its turn, so that a slow disk still keeps up. */
const WAIT_MS_MAX = 1000;
/** Bounds the additional syncs of `mayStartEarly`. Under heavy load, no pause is this long. */
const QUIET_MS = 100;

export class SettleQueue {
  private readonly clock: Clock;
  /** The waiting logs in arrival order, each with its arrival time. */
  private readonly waiting = new Map<JournalMember, number>();
  /** The log that has the turn. */
  private current: JournalMember | undefined;
  /** When a log last finished a copy, or was allowed to start one early. */
  private busyMs = -Infinity;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  add(member: JournalMember): void {
    if (!this.waiting.has(member)) this.waiting.set(member, this.clock.monotonic());
    if (this.current === undefined) this.advance();
  }

  /** Call this when a log has copied entries, or has closed. */
  settled(member: JournalMember): void {
    this.busyMs = this.clock.monotonic();
    if (member === this.current) this.advance();
  }

  /**
   * True if the caller should copy its entries before it has to. Appends wait for the disk during a
   * copy, so small copies shorten the slowest appends, but they cost more CPU time per byte.
   */
  mayStartEarly(): boolean {
    const nowMs = this.clock.monotonic();
    if (nowMs - this.busyMs < QUIET_MS) return false;
    this.busyMs = nowMs;
    return true;
  }

  /** Starts the logs that have waited too long. Call this periodically. */
  startOverdue(waitMsMax = WAIT_MS_MAX): void {
    const beforeMs = this.clock.monotonic() - waitMsMax;
    for (const [member, sinceMs] of this.waiting) {
      if (sinceMs > beforeMs) break;
      this.start(member);
    }
  }

  private advance(): void {
    this.current = undefined;
    for (const member of this.waiting.keys()) if (this.start(member)) return;
  }

  private start(member: JournalMember): boolean {
    this.waiting.delete(member);
    if (!member.isAttached || member.entries.length === 0) return false;
    this.current = member;
    member.askToSettle();
    return true;
  }
}
