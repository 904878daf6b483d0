/**
 * The date and the ages that a majority of the machines agree on (docs/internals/storage.md).
 *
 * A measurement asks one broker of each machine for its clock, and for the time that its date has
 * skipped (clock-jumps.ts). Ages change only if a majority responds. Until the next one
 * does, the monotonic clock advances them, so no wall clock can make anything older on its own. The
 * date needs no majority, because timestamps, scheduled records and queues cannot wait for one.
 */
import type { RetentionDelay } from '../../api/views/brokers.ts';
import { votingGroups, type LocatedBroker } from '../../metadata/rack-aware-placement.ts';
import type { NodeId } from '../../model/ids.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { Condition } from '../../platform/timers.ts';
import { textIn, type BrokerQuery } from '../broker-query.ts';
import type { ClockJumps, DateHistory } from './clock-jumps.ts';
import { ageBy, DISTRUST_MS, uptimeSince } from './clock-jumps.ts';

/** Spans the date and the median clocks. The caller uses the end that is safe for it. */
export interface TimeRange {
  readonly earliestMs: number;
  readonly latestMs: number;
}

export interface TimeReport {
  /** By the machine's clock. */
  readonly timeMs: number;
  /** The cluster's date, unless it is only this broker's guess. */
  readonly dateMs?: number | undefined;
  readonly history: DateHistory;
}

export const timeQuery: BrokerQuery<
  object,
  TimeReport,
  { readonly clusterTime: Pick<ClusterTime, 'report'> }
> = {
  asked: {
    toWire: () => ({ load: {}, isForVote: true }),
    fromWire: ({ load, isForVote }) => (load != null && isForVote ? {} : undefined),
  },
  own: textIn('load'),
  answer: async ({ clusterTime }) => clusterTime.report(),
};

interface Machine {
  readonly brokers: readonly NodeId[];
  /** The broker that last reported for this machine. It is asked again while it is connected. */
  witness: NodeId | undefined;
}

interface ClockReading {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

interface Response extends TimeReport {
  readonly aheadMs: number;
  readonly roundTripMs: number;
}

/** Its dates are as of its clock reading. */
interface Measurement extends ClockReading, TimeRange {
  readonly dateMs: number;
  readonly isGuess: boolean;
  readonly isComplete: boolean;
  readonly clocksAgree: boolean;
}

/** What a majority last confirmed, as of the clock reading. */
interface Ages extends ClockReading {
  /** A majority of the clocks had reached this date. */
  readonly reachedMs: number;
  readonly ageOf: (dateMs: number) => number;
}

export interface ClusterTimeModules {
  readonly self: NodeId;
  readonly machineClock: Clock;
  readonly jumps: ClockJumps;
  /** The brokers that are neither removed nor fenced. Empty until they are known. */
  readonly brokers: () => readonly LocatedBroker[];
  readonly isConnected: (broker: NodeId) => boolean;
  readonly timeOf: (broker: NodeId) => Promise<TimeReport>;
}

const TICK_MS = 1000;
const INTERVAL_MS = 30_000;
/** The interval while clocks disagree, and before records are deleted or delivered. */
export const RECENT_MS = 5000;
/** After this time, nobody waits for slow brokers, except for a majority while `isKnown` is false. */
const RESPONSE_MS_MAX = 400;
/** A smaller change of the machine's clock is ordinary drift. */
const DRIFT_MS_MAX = 100;
/** Clocks that are further apart disagree. */
const CLOCKS_APART_MS_MAX = 60_000;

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
  /** True once a majority has confirmed time that this broker has skipped. */
  hasBeenAway = false;
  private readonly clock: Clock;
  private readonly modules: ClusterTimeModules;
  /** Empty until the brokers are known. */
  private machines: readonly Machine[] = [];
  private last: Measurement | undefined;
  private ages: Ages | undefined;
  /** Counts the changes of brokers and connections, each of which calls for a measurement. */
  private epoch = 0;
  /** The start of the last measurement that has ended, even without a majority. */
  private tried = { wallMs: 0, monotonicMs: 0, epoch: -1 };
  /** The last epoch in which a majority of the clocks settled the date. */
  private settledEpoch = -1;
  private measuring: Promise<void> | undefined;
  private timer: Timer | undefined;

  constructor(modules: ClusterTimeModules) {
    this.clock = modules.machineClock;
    this.modules = modules;
  }

  start(): void {
    this.tick();
    this.brokersChanged();
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  brokersChanged(): void {
    const brokers = this.modules.brokers();
    if (this.timer === undefined) return;
    const groups = brokers.length === 0 ? [] : votingGroups(brokers, this.modules.self);
    if (groups.join(' ') === this.machines.map((one) => one.brokers).join(' ')) return;
    const { self } = this.modules;
    this.machines = groups.map((ids) => ({ brokers: ids, witness: ids.find((id) => id === self) }));
    this.measureAgain();
  }

  /**
   * A reconnect is the only sign that this machine was paused with both of its clocks. A pause
   * breaks all connections to a machine, so it is enough to watch the one to its witness.
   */
  peerOpened(peer: NodeId): void {
    const witness = this.machines.find(({ brokers }) => brokers.includes(peer))?.witness;
    if (witness === undefined || witness === peer || !this.modules.isConnected(witness))
      this.measureAgain();
  }

  private measureAgain(): void {
    this.epoch += 1;
    void this.ready();
  }

  /** True if `estimate` is good enough to set a timer. */
  get isKnown(): boolean {
    const { last, tried } = this;
    return last !== undefined && tried.epoch === this.epoch && this.jumpMs(tried) === 0;
  }

  /** True if the cluster ran without this broker, or may have. */
  get hasSkipped(): boolean {
    return this.hasBeenAway || this.modules.jumps.skipsAt(this.date()).length > 0;
  }

  /** True if a broker that has not responded might have seen time that this one has skipped. */
  get lacksWitnesses(): boolean {
    return this.last?.isComplete !== true && !this.hasBeenAway;
  }

  /** The time for timestamps. A jump of this machine's clock counts once others have made it too. */
  date(): number {
    const { last } = this;
    if (last === undefined || this.machines.length === 1) return Math.floor(this.clock.now());
    return Math.floor(last.dateMs + this.passedMs(last));
  }

  /** The range includes a forward jump that is not confirmed yet, which all clocks may have made. */
  estimate(): TimeRange {
    const { last, clock } = this;
    if (last === undefined) return { earliestMs: clock.now(), latestMs: clock.now() };
    const passedMs = this.passedMs(last);
    const latestMs = last.latestMs + passedMs + Math.max(0, this.jumpMs(last));
    return { earliestMs: last.earliestMs + passedMs, latestMs };
  }

  /** The latest that the date can be, for what expires and for checks of producers' timestamps. */
  latestDate(): number {
    const { last } = this;
    if (last?.isGuess !== false) return Math.floor(this.estimate().latestMs);
    return Math.floor(last.dateMs + Math.max(this.passedMs(last), this.clock.now() - last.wallMs));
  }

  /**
   * The time to which a delay is added, which must not be too early. While the clocks disagree, that
   * is the later one, because the date may stem from a machine that was paused. But no machine was
   * paused if no connection has broken since a majority settled the date.
   */
  startOfDelay(): number {
    return Math.ceil(this.isOpen && this.isSettled ? this.latestDate() : this.estimate().latestMs);
  }

  /** True if no connection has broken since a majority of the clocks settled the date. */
  get isSettled(): boolean {
    return this.settledEpoch === this.epoch;
  }

  /** True while the clocks disagree, so that a delay may end too late by their difference. */
  get isOpen(): boolean {
    const { earliestMs, latestMs } = this.estimate();
    return latestMs - earliestMs > CLOCKS_APART_MS_MAX;
  }

  /** How old something of that date certainly is. Nothing ages until a majority has responded. */
  readonly ageOf = (dateMs: number): number => {
    const { ages } = this;
    return Math.min(this.date() - dateMs, ages ? ages.ageOf(dateMs) + this.passedMs(ages) : 0);
  };

  /** For code that counts by `date`: the part of that age that `ageOf` leaves out. */
  readonly skippedSince = (dateMs: number): number =>
    Math.max(0, Math.round(this.date() - dateMs - this.ageOf(dateMs)));

  /** Resolves when `latestDate` and `ageOf` rest on a measurement, or when none can be had. */
  async ready(ageMsMax = Infinity): Promise<void> {
    // A measurement that is running may have started before the change.
    if (!this.isKnown) await this.measuring;
    if (this.isKnown && this.clock.monotonic() - this.tried.monotonicMs < ageMsMax) return;
    await (this.measuring ??= this.measure().finally(() => (this.measuring = undefined)));
  }

  /** See `Clock.checkJump`. */
  checkJump(): Promise<void> | undefined {
    return this.last && this.jumpMs(this.tried) > TICK_MS ? this.ready() : undefined;
  }

  /** Rejects with a BrokerError if there has been no second clock to compare with. */
  async read(): Promise<TimeRange> {
    await this.ready(RECENT_MS);
    if (this.last !== undefined) return this.estimate();
    throw new BrokerError('REQUEST_TIMED_OUT', 'Too few brokers have confirmed the time.');
  }

  report(): TimeReport {
    const { jumps } = this.modules;
    const timeMs = this.clock.now();
    const dateMs = this.last?.isGuess === false ? this.date() : undefined;
    return { timeMs, dateMs, history: jumps.current() };
  }

  /** Why ages are lower than the clocks say. */
  delay(): RetentionDelay | undefined {
    const { ages, last } = this;
    if (ages === undefined) return { cause: 'no-majority' };
    if (this.estimate().latestMs - ages.reachedMs - this.passedMs(ages) > CLOCKS_APART_MS_MAX)
      return { cause: ages.monotonicMs === last?.monotonicMs ? 'clocks-disagree' : 'no-majority' };
    const newest = this.modules.jumps.current().skips.at(-1);
    if (newest === undefined) return undefined;
    const leftMs = DISTRUST_MS - newest.agoMs;
    if (leftMs < -INTERVAL_MS) return { cause: 'no-majority' };
    return { cause: 'skipped-time', skippedMs: this.skippedSince(0), leftMs: Math.max(0, leftMs) };
  }

  private tick(): void {
    this.timer = this.clock.setTimer(TICK_MS, () => this.tick());
    this.modules.jumps.storeIfDue();
    void this.ready(this.last?.clocksAgree ? INTERVAL_MS : RECENT_MS);
  }

  /** By the wall clock unless that has jumped, so that a right clock gives exactly the date. */
  private passedMs(since: ClockReading, nowMs = this.clock.now()): number {
    return nowMs - since.wallMs - this.jumpMs(since, nowMs);
  }

  private jumpMs(since: ClockReading, nowMs = this.clock.now()): number {
    const ms = nowMs - since.wallMs - (this.clock.monotonic() - since.monotonicMs);
    return Math.abs(ms) > DRIFT_MS_MAX ? ms : 0;
  }

  private async measure(): Promise<void> {
    const { clock, machines, modules } = this;
    if (machines.length === 0 || this.timer === undefined) return;
    const start = { wallMs: clock.now(), monotonicMs: clock.monotonic(), epoch: this.epoch };
    const peers = machines.filter(({ brokers }) => !brokers.includes(modules.self));
    const count = machines.length;
    const responses: Response[] = [{ ...this.report(), aheadMs: 0, roundTripMs: 0 }];
    const responded = new Condition(clock);
    let pending = peers.length;
    const isDecided = (): boolean => pending === 0 || responses.length > count / 2;
    const ask = async (peer: Machine): Promise<void> => {
      const report = await this.reportOf(peer);
      const roundTripMs = clock.monotonic() - start.monotonicMs;
      pending -= 1;
      // Any clock agrees with a response that took long enough.
      if (report !== undefined && roundTripMs < INTERVAL_MS) {
        const span = { askedMs: start.wallMs, answeredMs: start.wallMs + roundTripMs };
        responses.push({ ...report, roundTripMs, aheadMs: clockAheadMs(report.timeMs, span) });
      }
      if (this.tried === start && isDecided()) this.conclude(start, responses, count);
      responded.notifyAll();
    };
    for (const peer of peers) void ask(peer);
    await responded.wait({ until: () => pending === 0, timeoutMs: RESPONSE_MS_MAX });
    if (!this.isKnown) await responded.wait({ until: isDecided });
    this.tried = start;
    if (isDecided()) this.conclude(start, responses, count);
  }

  /** Asks a second broker if the first fails, so that one hung process costs no machine its vote. */
  private async reportOf(machine: Machine): Promise<TimeReport | undefined> {
    const { self, isConnected, timeOf } = this.modules;
    const { brokers, witness } = machine;
    // Each broker starts elsewhere in the list, so that the first broker does not get all queries.
    const rotated = brokers.map((_, at) => brokers[(self + at) % brokers.length]!);
    const candidates = [...new Set([witness ?? [], rotated].flat())].filter(isConnected);
    for (const id of candidates.slice(0, 2)) {
      const report = await timeOf(id).catch(() => undefined);
      machine.witness = report && id;
      if (report !== undefined) return report;
    }
    return undefined;
  }

  private conclude(
    start: ClockReading & { readonly epoch: number },
    responses: readonly Response[],
    count: number,
  ): void {
    if (this.timer === undefined || (responses.length === 1 && count > 2)) return;
    const majority = (count >> 1) + 1;
    const hasMajority = responses.length >= majority;
    const clocks = responses.map(({ aheadMs }) => start.wallMs + aheadMs).sort((a, b) => a - b);
    const medians = rangeOf(clocks, (clocks.length >> 1) + 1);
    const possible = rangeOf(clocks, Math.min(majority, clocks.length));
    // If the clocks leave a range, the date from earlier measurements decides. The latest one is
    // safe, because a pause or a sleep can only make a broker's date fall behind.
    const dates = responses.flatMap((one) => (one.dateMs ? one.dateMs - one.roundTripMs : []));
    const wantedMs = dates.length > 0 ? Math.max(...dates) : clamp(start.wallMs, medians);
    const dateMs = clamp(wantedMs, possible);
    const isNewDate = dates.length === 0 || Math.abs(dateMs - wantedMs) > CLOCKS_APART_MS_MAX;
    // A minority overrules a majority's date only after a jump, which may have been a sleep.
    const isSteady = this.last?.isGuess === false && this.ages && this.jumpMs(this.ages) === 0;
    if (!hasMajority && isNewDate && isSteady) return;
    const isOpen = possible.latestMs - possible.earliestMs > CLOCKS_APART_MS_MAX;
    const isGuess = hasMajority ? count === 1 || (dates.length === 0 && isOpen) : isNewDate;
    this.last = {
      ...start,
      earliestMs: Math.min(medians.earliestMs, dateMs),
      latestMs: Math.max(medians.latestMs, dateMs),
      dateMs,
      isGuess,
      isComplete: responses.length === count,
      clocksAgree: hasMajority && clocks.at(-1)! - clocks[0]! <= CLOCKS_APART_MS_MAX,
    };
    if (!hasMajority) return;
    if (!isOpen) this.settledEpoch = start.epoch;

    const { jumps } = this.modules;
    const reachedMs = possible.earliestMs;
    const histories = responses.map(({ history }) => history);
    const own = jumps.measured(isGuess ? reachedMs : dateMs, start.monotonicMs, histories);
    const votes = responses.slice(1).map(voteOf);
    votes.push((ms) => ageBy(own, ms));
    const agesOf = (ms: number): number[] => votes.map((vote) => vote(ms)).sort((a, b) => b - a);
    if (jumps.confirm(agesOf(0)[majority - 1]! - ageBy(own, 0))) this.hasBeenAway = true;
    const hasSkips = jumps.current().skips.length > 0;
    const ageOf = (ms: number): number => {
      if (!hasSkips) return reachedMs - ms;
      const ages = agesOf(ms);
      // The time that this broker has run since that date needs only one vote. Otherwise a peer
      // that returns to complete the majority would stop retention here for a day.
      const ranMs = Math.min(uptimeSince(own, ms), ages[0]!);
      return Math.min(reachedMs - ms, Math.max(ages[majority - 1]!, ranMs));
    };
    this.ages = { ...start, reachedMs, ageOf };
  }
}

/** `count` of the sorted clocks are at or after its start, and as many at or before its end. */
function rangeOf(clocks: readonly number[], count: number): TimeRange {
  return { earliestMs: clocks.at(-count)!, latestMs: clocks[count - 1]! };
}

function clamp(ms: number, { earliestMs, latestMs }: TimeRange): number {
  return Math.min(Math.max(ms, earliestMs), latestMs);
}

/** The ages by one broker. */
function voteOf({ history, roundTripMs }: Response): (dateMs: number) => number {
  return (ms) => ageBy(history, ms) - roundTripMs;
}
