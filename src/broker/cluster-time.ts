/**
 * The wall clock time that the brokers agree on, for decisions that one wrong clock must not
 * change. It is the median of their clocks, measured on demand.
 */
import type { BrokerApi } from '../api/broker-api.ts';
import { BrokerError } from '../model/errors.ts';
import type { Clock } from '../platform/clock.ts';
import { listLoads } from './admin-operations/report-load-per-broker.ts';
import { clockAheadMs } from './diagnostics/health/clock-skew.ts';

/** An even number of clocks has two medians. The caller uses the one that is safe for it. */
export interface TimeRange {
  readonly earliestMs: number;
  readonly latestMs: number;
}

interface Measurement {
  readonly monotonicMs: number;
  readonly wallMs: number;
  /** How far the medians were ahead of this broker's clock. */
  readonly ahead: TimeRange;
}

const MEASUREMENT_AGE_MS_MAX = 5000;
/** A smaller difference between two clocks is ordinary drift. */
const DRIFT_MS_MAX = 100;

export class ClusterTime {
  private readonly clock: Clock;
  private readonly broker: () => Pick<BrokerApi, 'ask'>;
  private last: Measurement | undefined;
  private measuring: Promise<void> | undefined;

  constructor(clock: Clock, broker: () => Pick<BrokerApi, 'ask'>) {
    this.clock = clock;
    this.broker = broker;
  }

  /**
   * True if `estimate` is good enough to set a timer. While the clocks agree, this stays true
   * without further measurements, so an idle cluster sends no queries.
   */
  get isKnown(): boolean {
    if (this.last === undefined || this.jumpMs() !== 0) return false;
    const { earliestMs, latestMs } = this.last.ahead;
    return this.isRecent() || Math.max(-earliestMs, latestMs) <= DRIFT_MS_MAX;
  }

  /** Like `lastKnown`, but also starts a new measurement if one is needed. */
  estimate(): TimeRange {
    if (!this.isKnown) this.read().catch(() => undefined);
    return this.lastKnown();
  }

  /** Rejects with a BrokerError if there is no second clock to compare with. */
  async read(): Promise<TimeRange> {
    if (!this.isRecent() || this.jumpMs() !== 0) {
      await (this.measuring ??= this.measure().finally(() => (this.measuring = undefined)));
    }
    return this.lastKnown();
  }

  /** Extrapolates the last measurement. A later jump of this broker's clock does not affect it. */
  lastKnown(): TimeRange {
    const nowMs = this.clock.now() - this.jumpMs();
    const { earliestMs = 0, latestMs = 0 } = this.last?.ahead ?? {};
    return { earliestMs: nowMs + earliestMs, latestMs: nowMs + latestMs };
  }

  private isRecent(): boolean {
    const { monotonicMs = -Infinity } = this.last ?? {};
    return this.clock.monotonic() - monotonicMs < MEASUREMENT_AGE_MS_MAX;
  }

  private jumpMs(since: Omit<Measurement, 'ahead'> | undefined = this.last): number {
    if (since === undefined) return 0;
    const ms = this.clock.now() - since.wallMs - (this.clock.monotonic() - since.monotonicMs);
    return Math.abs(ms) > DRIFT_MS_MAX ? ms : 0;
  }

  private async measure(): Promise<void> {
    const { clock } = this;
    const start = { wallMs: clock.now(), monotonicMs: clock.monotonic() };
    const loads = await this.broker().ask(listLoads, {});
    const span = { askedMs: start.wallMs, answeredMs: clock.now() - this.jumpMs(start) };
    const ahead = loads
      .flatMap((load) => ('own' in load ? (load.own.timeMs ?? []) : []))
      .map((timeMs) => clockAheadMs(timeMs, span))
      .toSorted((a, b) => a - b);
    if (ahead.length < (loads.length > 2 ? 2 : 1)) {
      throw new BrokerError('REQUEST_TIMED_OUT', 'No other broker has confirmed the time.');
    }
    const [earliestMs, latestMs] = [ahead[(ahead.length - 1) >> 1]!, ahead[ahead.length >> 1]!];
    this.last = { ...start, ahead: { earliestMs, latestMs } };
  }
}
