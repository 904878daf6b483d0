/**
 * The wall clock time that the brokers agree on, for decisions that one wrong clock must not
 * change. It is the median of their clocks, measured on demand. It is also the source of ages,
 * which leave out the time that this broker has skipped (replicas/clock-jumps.ts), unless a majority
 * of the brokers saw it pass.
 */
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { NodeId } from '../model/ids.ts';
import { BrokerError } from '../model/errors.ts';
import type { Clock } from '../platform/clock.ts';
import { Condition } from '../platform/timers.ts';
import { unfencedBrokers } from '../metadata/fenced-brokers.ts';

/** An even number of clocks has two medians. The caller uses the one that is safe for it. */
export interface TimeRange {
  readonly earliestMs: number;
  readonly latestMs: number;
}

interface ClockReading {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

interface Measurement extends ClockReading {
  /** How far the medians were ahead of this broker's clock. */
  readonly ahead: TimeRange;
  /** The value in that range that `date` uses. */
  readonly dateAheadMs: number;
  readonly brokerCount: number;
  readonly isComplete: boolean;
  /** The date from which a majority saw the time pass. */
  readonly witnessedFromMs: number;
  readonly steadyMs: number;
}

/** A broker that is too old to report a field omits it. */
interface TimeReport {
  /** By the machine's clock. */
  readonly timeMs?: number | undefined;
  /** The cluster's date at the last measurement, plus the monotonic time since. */
  readonly dateMs?: number | undefined;
  /**
   * How long that date is known to have advanced without a forward jump. A broker knows this from
   * its monotonic clock, even if its wall clock is wrong, or from a majority that it has asked.
   */
  readonly steadyMs?: number | undefined;
}

export interface ClusterTimeModules {
  readonly machineClock: Clock;
  readonly image: () => MetadataImage;
  readonly timeOf: (broker: NodeId) => Promise<TimeReport>;
  /** See `ClockJumps.steadyMs`. */
  readonly steadyMs: () => number;
  /** See `ClockJumps.since`. */
  readonly skippedSince: (dateMs: number, beginningMs?: number) => number;
}

const MEASUREMENT_AGE_MS_MAX = 5000;
/** After this time, a measurement waits for slow brokers only if it has too few clocks. */
const RESPONSE_MS_MAX = 400;
/** The pause after a failed measurement, unless a caller waits for the next. */
const RETRY_MS = 1000;
/** A smaller difference between two clocks is ordinary drift. */
const DRIFT_MS_MAX = 100;
/** A broker whose date is further behind the median has not seen that time pass. */
const WITNESS_BEHIND_MS_MAX = 60_000;

/**
 * Returns how far another broker's clock (`timeMs`) is ahead of the local clock. The skew is 0 if
 * `timeMs` lies between the local times at which the request was sent and the response arrived.
 */
export function clockAheadMs(
  timeMs: number,
  { askedMs, answeredMs }: { readonly askedMs: number; readonly answeredMs: number },
): number {
  return timeMs > answeredMs ? timeMs - answeredMs : Math.min(timeMs - askedMs, 0);
}

export class ClusterTime {
  private readonly clock: Clock;
  private readonly modules: ClusterTimeModules;
  private last: Measurement | undefined;
  private measuring: Promise<void> | undefined;
  private retryAtMs = -Infinity;
  /** True if a broker has connected that the last measurement may lack. */
  private hasNewPeer = false;

  constructor(modules: ClusterTimeModules) {
    this.clock = modules.machineClock;
    this.modules = modules;
  }

  /**
   * True if `estimate` is good enough to set a timer. While the clocks agree, this stays true
   * without further measurements, so an idle cluster sends no queries.
   */
  get isKnown(): boolean {
    if (this.last === undefined || this.isOutdated()) return false;
    const { earliestMs, latestMs } = this.last.ahead;
    if (Math.max(-earliestMs, latestMs) > DRIFT_MS_MAX) return this.isRecent();
    return !this.lacksWitnesses || this.isRecent();
  }

  /** True for a day after a long stop of this broker, or a forward jump of its clock. */
  get hasSkipped(): boolean {
    return this.modules.skippedSince(0) > 0;
  }

  /** True if a majority saw time pass that this broker has skipped, so the cluster ran without it. */
  get hasBeenAway(): boolean {
    return this.last !== undefined && this.modules.skippedSince(0, this.last.witnessedFromMs) > 0;
  }

  /** True if a broker that did not respond might have seen the time that this one has skipped. */
  get lacksWitnesses(): boolean {
    const { isComplete = false, witnessedFromMs = Infinity } = this.last ?? {};
    const { skippedSince } = this.modules;
    return !isComplete && skippedSince(0) > skippedSince(0, witnessedFromMs);
  }

  /**
   * Like `lastKnown`, but also starts a new measurement if one is needed. Until that ends, the range
   * includes a forward jump of this broker's clock, because all clocks may have jumped.
   */
  estimate(): TimeRange {
    this.refresh();
    const { earliestMs, latestMs } = this.lastKnown();
    return { earliestMs, latestMs: latestMs + Math.max(0, this.jumpMs()) };
  }

  /**
   * The best guess of the time, for timestamps. Between two medians, it stays as close as it can to
   * the previous guess. A jump of this broker's clock counts once a measurement confirms it.
   */
  date(): number {
    this.refresh();
    const { dateAheadMs = 0, brokerCount = 1 } = this.last ?? {};
    return Math.floor(this.clock.now() + dateAheadMs - (brokerCount > 1 ? this.jumpMs() : 0));
  }

  /** Like `date`, but assumes that all clocks have made a forward jump that is not confirmed yet. */
  latestDate(): number {
    return this.date() + ((this.last?.brokerCount ?? 1) > 1 ? Math.max(0, this.jumpMs()) : 0);
  }

  /** What this broker tells one that measures the time. */
  report(): { timeMs: number; dateMs?: number; steadyMs: number } {
    const { clock, last } = this;
    if (last === undefined) return { timeMs: clock.now(), steadyMs: this.modules.steadyMs() };
    const passedMs = clock.monotonic() - last.monotonicMs;
    const dateMs = Math.floor(last.wallMs + last.dateAheadMs + passedMs);
    return { timeMs: clock.now(), dateMs, steadyMs: last.steadyMs + passedMs };
  }

  /** Call this when more brokers may be able to respond, so that `date` is right before it is used. */
  brokersChanged(): void {
    this.retryAtMs = -Infinity;
    this.refresh();
  }

  peerOpened(): void {
    this.hasNewPeer = true;
    this.brokersChanged();
  }

  private refresh(): void {
    if (this.measuring !== undefined || this.isKnown || this.clock.monotonic() < this.retryAtMs)
      return;
    this.read().catch(() => (this.retryAtMs = this.clock.monotonic() + RETRY_MS));
  }

  /** Rejects with a BrokerError if there is no second clock to compare with. */
  async read(): Promise<TimeRange> {
    if (!this.isRecent() || this.isOutdated()) {
      await (this.measuring ??= this.measure().finally(() => (this.measuring = undefined)));
    }
    return this.lastKnown();
  }

  /** Resolves when `now` and `ageOf` rest on a measurement, or when none can be had. */
  async ready(): Promise<void> {
    if (this.last === undefined || this.isOutdated()) await this.read().catch(() => undefined);
  }

  /** The time to store with something that expires. The later median makes nothing expire early. */
  now(): number {
    return Math.floor(this.estimate().latestMs);
  }

  /** How old something of that date certainly is. Nothing ages before the first measurement. */
  readonly ageOf = (dateMs: number): number => {
    const { earliestMs } = this.estimate();
    const ageMs = earliestMs - dateMs;
    if (this.last === undefined) return Math.min(ageMs, 0);
    // The skipped time is by this broker's clock, so it comes off the age by that clock.
    const ownAgeMs = Math.max(this.clock.now(), earliestMs) - dateMs;
    const { skippedSince } = this.modules;
    const skippedMs = skippedSince(dateMs);
    // A skip that the others saw only the end of may be a jump that their clocks made earlier.
    const unseenMs = skippedMs - skippedSince(dateMs, this.last.witnessedFromMs);
    return Math.min(ageMs, Math.max(ownAgeMs - skippedMs, ageMs - unseenMs));
  };

  /** For code that counts by `date`: the part of that age that `ageOf` leaves out. */
  readonly skippedSince = (dateMs: number): number => {
    return Math.max(0, Math.round(this.date() - dateMs - this.ageOf(dateMs)));
  };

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

  /** A single broker always agrees with itself, so brokers that join may outvote its clock. */
  private isOutdated(): boolean {
    const { brokerCount = 0, isComplete = false } = this.last ?? {};
    if (this.hasNewPeer && !isComplete) return true;
    return this.jumpMs() !== 0 || unfencedBrokers(this.modules.image()).length > brokerCount;
  }

  private jumpMs(since: ClockReading | undefined = this.last): number {
    if (since === undefined) return 0;
    const ms = this.clock.now() - since.wallMs - (this.clock.monotonic() - since.monotonicMs);
    return Math.abs(ms) > DRIFT_MS_MAX ? ms : 0;
  }

  private async measure(): Promise<void> {
    // Asking a broker reads the date, which must find this measurement registered as running.
    await Promise.resolve();
    this.hasNewPeer = false;
    const { clock } = this;
    const start = { wallMs: clock.now(), monotonicMs: clock.monotonic() };
    const before = this.report();
    const guessMs = (this.last?.dateAheadMs ?? 0) - this.jumpMs();
    // Fenced brokers never respond, and a recovery can leave a single broker.
    const brokers = unfencedBrokers(this.modules.image());
    const clocksMin = brokers.length > 2 ? 2 : 1;
    const ahead: number[] = [];
    const witnesses: { aheadMs: number; steadyMs: number }[] = [];
    let peerDateAheadMs = 0;
    const responded = new Condition(clock);
    let pending = brokers.length;
    const ask = async (broker: NodeId): Promise<void> => {
      const report = await this.modules.timeOf(broker).catch((): TimeReport => ({}));
      const { timeMs, dateMs, steadyMs } = report;
      const span = { askedMs: start.wallMs, answeredMs: clock.now() - this.jumpMs(start) };
      if (timeMs !== undefined) {
        ahead.push(clockAheadMs(timeMs, span));
        const aheadMs = clockAheadMs(dateMs ?? timeMs, span);
        if (dateMs !== undefined) peerDateAheadMs = aheadMs;
        if (steadyMs !== undefined) witnesses.push({ aheadMs, steadyMs });
      }
      pending -= 1;
      responded.notifyAll();
    };
    for (const { nodeId } of brokers) void ask(nodeId);
    await responded.wait({ until: () => pending === 0, timeoutMs: RESPONSE_MS_MAX });
    await responded.wait({ until: () => pending === 0 || ahead.length >= clocksMin });
    if (ahead.length < clocksMin) {
      throw new BrokerError('REQUEST_TIMED_OUT', 'No other broker has confirmed the time.');
    }
    ahead.sort((a, b) => a - b);
    const [earliestMs, latestMs] = [ahead[(ahead.length - 1) >> 1]!, ahead[ahead.length >> 1]!];
    const isComplete = ahead.length === brokers.length;
    // A broker that starts while another is down may have only two clocks, and its own may be the
    // wrong one. A peer's date comes from a measurement that probably had more.
    const wantedMs = this.last === undefined && !isComplete ? peerDateAheadMs : guessMs;
    const dateAheadMs = Math.min(Math.max(wantedMs, earliestMs), latestMs);
    const ownSteadyMs = dateAheadMs - guessMs > WITNESS_BEHIND_MS_MAX ? 0 : before.steadyMs;
    const majorityMs = witnesses
      .filter(({ aheadMs }) => aheadMs >= earliestMs - WITNESS_BEHIND_MS_MAX)
      .map(({ steadyMs }) => steadyMs)
      .sort((a, b) => b - a)[brokers.length >> 1];
    this.last = {
      ...start,
      ahead: { earliestMs, latestMs },
      dateAheadMs,
      brokerCount: brokers.length,
      isComplete,
      steadyMs: Math.max(ownSteadyMs, majorityMs ?? 0),
      witnessedFromMs: start.wallMs + earliestMs - (majorityMs ?? -Infinity),
    };
  }
}
