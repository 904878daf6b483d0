/**
 * Detects that the connected broker is cut off from the rest of its cluster. Such a broker keeps
 * its client connections, but responds with errors: it knows no leader, it cannot reach the leader,
 * or its writes time out.
 *
 * The client switches to another broker if requests for one partition keep failing like this for
 * longer than an election takes. A switch does not help if the partition has no leader at all, so
 * the wait doubles before each further switch. The wait is reset if failures begin a minute or more
 * after the last switch.
 */
import { KafkaJSProtocolError } from '../errors.ts';
import type { ApiName } from './request-observer.ts';
import { ISOLATION_ERRORS } from '../../api/broker-choice.ts';
import { errorNameOf } from '../../model/errors.ts';

/**
 * How long requests may fail before the client switches brokers. With the default settings, a
 * majority elects a leader in half this time.
 */
const UNHEALTHY_MS = 2000;
const GRACE_MS_MAX = 32_000;
const GRACE_RESET_MS = 60_000;
/** A write that takes this long has waited for a link or a disk, and not just for an election. */
const SLOW_WRITE_MS = 5000;

/**
 * The key for Metadata requests. A broker may serve them from its own state, so their success says
 * nothing about other requests. If they fail, the broker has already found out that it is behind or
 * cut off, so the client leaves at the first retry instead of waiting for an election.
 */
export const METADATA = 'the metadata';
const METADATA_GRACE_MS = 200;

/**
 * Failures are tracked by partition. This key is used for requests that are not for one specific
 * partition.
 */
const ALL = '';

export class IsolatedBrokerDetector {
  /**
   * The time at which requests started failing, by partition. Requests that are not for a specific
   * partition use the key `ALL`.
   */
  private readonly outSinceMs = new Map<string, number>();
  private graceMs = UNHEALTHY_MS;
  /**
   * The partition whose failing requests made the client switch away from the previous broker. The
   * value is `ALL` if those requests were not for a specific partition.
   */
  private leftFor: string | undefined;
  private leftMs = -Infinity;
  /**
   * True from the decision to leave a broker until the next one is connected. Meanwhile, requests
   * still go to the old broker.
   */
  private isLeaving = false;
  /** When a slow write last succeeded. */
  private slowWriteMs = -Infinity;

  succeeded(api: ApiName, about = ALL): void {
    if (api === 'Metadata') about = METADATA;
    this.outSinceMs.delete(about);
    if (about !== this.leftFor) return;
    this.leftFor = undefined;
    this.graceMs = UNHEALTHY_MS;
  }

  wrote(startedMs: number, nowMs: number): void {
    if (nowMs - startedMs >= SLOW_WRITE_MS) this.slowWriteMs = nowMs;
  }

  /**
   * True if a slow write succeeded in the second half of a failed request's wait. The broker then
   * reaches leaders, and another broker would use the same slow links.
   */
  isOnlySlow(startedMs: number, nowMs: number): boolean {
    return this.slowWriteMs > (startedMs + nowMs) / 2;
  }

  failed(error: Error, { startedMs, about = ALL }: { startedMs: number; about?: string }): void {
    if (this.isLeaving) return;
    if (
      !(error instanceof KafkaJSProtocolError) ||
      !ISOLATION_ERRORS.includes(errorNameOf(error.code))
    )
      return;
    this.outSinceMs.set(about, Math.min(this.outSinceMs.get(about) ?? startedMs, startedMs));
  }

  isLost(nowMs: number): boolean {
    return this.longest(nowMs) !== undefined;
  }

  /** Returns a partition, or `ALL`, that has been failing for `graceMs`, and restarts its wait. */
  takeLost(nowMs: number, graceMs: number): string | undefined {
    const about = this.longest(nowMs, graceMs);
    if (about !== undefined) this.outSinceMs.delete(about);
    return about;
  }

  /**
   * Called when the client switches brokers because the current one seems to be cut off from the
   * cluster (`isLost`). Doubles the wait before the next switch.
   */
  left(nowMs: number): void {
    const about = this.longest(nowMs);
    const graceMs = about === undefined ? this.graceMs : this.graceMsFor(about);
    this.graceMs = Math.min(Math.max(graceMs, UNHEALTHY_MS) * 2, GRACE_MS_MAX);
    this.leftFor = about;
    this.leftMs = nowMs;
    this.leaving();
  }

  /**
   * Called when the client starts to switch away from its broker, for any reason. Request failures
   * are ignored until `moved` is called, because those requests were sent to the old broker.
   */
  leaving(): void {
    this.isLeaving = true;
    this.outSinceMs.clear();
  }

  /**
   * Called once the client has connected to another broker. The new broker starts with no recorded
   * failures.
   */
  moved(): void {
    this.isLeaving = false;
    this.outSinceMs.clear();
  }

  private longest(nowMs: number, graceMs?: number): string | undefined {
    for (const [about, sinceMs] of this.outSinceMs) {
      if (nowMs - sinceMs >= (graceMs ?? this.graceMsFor(about))) return about;
    }
    return undefined;
  }

  private graceMsFor(about: string): number {
    const sinceMs = this.outSinceMs.get(about) ?? this.leftMs;
    if (sinceMs - this.leftMs < GRACE_RESET_MS) return this.graceMs;
    return about === METADATA ? METADATA_GRACE_MS : UNHEALTHY_MS;
  }
}
