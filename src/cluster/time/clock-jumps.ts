/**
 * The time that the cluster's date has skipped, as this broker saw it. A stop, a sleep and a wrong
 * jump of most clocks all look alike. So skipped time counts toward no age until a majority
 * confirms that it has passed (cluster-time.ts), or this broker has run for another day.
 *
 *   timestamp ---- running ---- | skipped: not counted yet | ---- running ---- now
 *
 * The file `clock` stores the date and the skips.
 */
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import { CoalescingStateWriter } from '../../storage/coalescing-state-writer.ts';

export const CLOCK_FILE = 'clock';
const HEADER = 'flotilla-clock 1';
/** Shorter skips are ignored, because clock corrections and restarts cause them routinely. */
const SKIP_MS_MIN = 5 * 60_000;
export const DISTRUST_MS = 24 * 60 * 60_000;
const STORE_EVERY_MS = 60_000;
/** A record can get the new date this long before a measurement finds the skip. */
const NOTICED_MS_MAX = 60_000;
const SKIPS_MAX = 16;

interface Skip {
  readonly fromMs: number;
  readonly toMs: number;
  /** How long this broker has been running since then. */
  readonly agoMs: number;
}

export interface DateHistory {
  /** 0 for a new broker that has not measured the date yet. */
  readonly dateMs: number;
  readonly skips: readonly Skip[];
}

export interface SkippedTimeModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A date within a skip may come from a producer whose clock is right, so the whole skip counts. */
export function ageBy({ dateMs, skips }: DateHistory, sinceMs: number): number {
  const later = skips.filter(({ toMs }) => sinceMs < toMs - NOTICED_MS_MAX);
  return later.reduce((ageMs, { fromMs, toMs }) => ageMs - (toMs - fromMs), dateMs - sinceMs);
}

/** Like `ageBy`, but something with a date within a skip is as old as the end of that skip. */
export function uptimeSince({ dateMs, skips }: DateHistory, sinceMs: number): number {
  const skipped = skips.map(({ fromMs, toMs }) => Math.max(0, toMs - Math.max(fromMs, sinceMs)));
  return skipped.reduce((ageMs, ms) => ageMs - ms, dateMs - sinceMs);
}

export class ClockJumps {
  /** When this broker last ran before this start, or before a longer stop within the last day. */
  readonly lastRanAtMs: number;
  private readonly modules: SkippedTimeModules;
  /** As of `monotonicMs`. */
  private history: DateHistory;
  private monotonicMs: number;
  private storedMs = Number.NEGATIVE_INFINITY;
  private isClockWrong = false;
  private readonly state: CoalescingStateWriter;

  private constructor(directory: string, file: DateHistory, modules: SkippedTimeModules) {
    this.modules = modules;
    this.history = file;
    this.lastRanAtMs = file.skips[0]?.fromMs ?? (file.dateMs || modules.clock.now());
    this.monotonicMs = modules.clock.monotonic();
    this.state = new CoalescingStateWriter(() =>
      replaceFile(modules.disk, directory, CLOCK_FILE, encodeClock(this.current())),
    );
  }

  static async open(directory: string, modules: SkippedTimeModules): Promise<ClockJumps> {
    const bytes = await readWholeFile(modules.disk, `${directory}/${CLOCK_FILE}`);
    const file = bytes && decodeClock(bytes);
    if (bytes !== undefined && file === undefined) modules.logger.warn('clock-file-unreadable');
    return new ClockJumps(directory, file ?? { dateMs: 0, skips: [] }, modules);
  }

  current(monotonicMs = this.modules.clock.monotonic()): DateHistory {
    const passedMs = monotonicMs - this.monotonicMs;
    const skips = this.history.skips.map((skip) => ({ ...skip, agoMs: skip.agoMs + passedMs }));
    return { dateMs: this.history.dateMs && this.history.dateMs + passedMs, skips };
  }

  /** The skips that there would be if the date were `toMs`. */
  skipsAt(toMs: number, { dateMs: fromMs, skips } = this.current()): readonly Skip[] {
    if (toMs - fromMs > SKIP_MS_MIN) return bounded([...skips, { fromMs, toMs, agoMs: 0 }]);
    // A date that goes back undoes the newest skips. Small steps are errors of measurement.
    const backMs = fromMs - toMs > NOTICED_MS_MAX ? fromMs - toMs : 0;
    return shortened(skips.toReversed(), backMs, 'end').toReversed();
  }

  /** Takes the cluster's date as of `monotonicMs`. A new broker continues a peer's history. */
  measured(dateMs: number, monotonicMs: number, peers: readonly DateHistory[]): DateHistory {
    const own = this.current(monotonicMs);
    const known = [own, ...peers.toSorted((a, b) => ageBy(b, 0) - ageBy(a, 0))];
    const before = known.find((one) => one.dateMs > 0) ?? { dateMs, skips: [] };
    const skips = this.skipsAt(dateMs, before).filter(({ agoMs }) => agoMs < DISTRUST_MS);
    this.history = { dateMs, skips };
    this.monotonicMs = monotonicMs;
    if (dateMs - before.dateMs > SKIP_MS_MIN) {
      const [from, to] = [before.dateMs, dateMs].map((ms) => new Date(ms).toISOString());
      this.modules.logger.warn('clock-skipped-time', { from, to });
    }
    const aheadMs = Math.round(this.modules.clock.now() - this.current().dateMs);
    const isWrong = Math.abs(aheadMs) > SKIP_MS_MIN;
    if (isWrong && !this.isClockWrong) this.modules.logger.warn('clock-differs', { aheadMs });
    this.isClockWrong = isWrong;
    if (Math.abs(dateMs - own.dateMs) > SKIP_MS_MIN) void this.store();
    return this.history;
  }

  /** Forgets this much of the skipped time, which a majority saw pass. True if it was an outage. */
  confirm(ms: number): boolean {
    const { dateMs, skips } = this.history;
    if (ms <= NOTICED_MS_MAX || skips.length === 0) return false;
    this.history = { dateMs, skips: shortened(skips, ms, 'start') };
    void this.store();
    return ms > SKIP_MS_MIN;
  }

  storeIfDue(): void {
    if (this.modules.clock.monotonic() - this.storedMs >= STORE_EVERY_MS) void this.store();
  }

  async store(): Promise<void> {
    if (this.history.dateMs === 0) return;
    this.storedMs = this.modules.clock.monotonic();
    this.state.changed();
    await this.state.store().catch((error: unknown) => {
      this.modules.logger.warn('clock-file-not-written', { reason: String(error) });
    });
  }
}

/** Takes `ms` off the skips, in their order. */
function shortened(skips: readonly Skip[], ms: number, side: 'start' | 'end'): Skip[] {
  let leftMs = ms;
  return skips.flatMap(({ fromMs, toMs, agoMs }) => {
    const cutMs = Math.min(leftMs, toMs - fromMs);
    leftMs -= cutMs;
    if (toMs - fromMs - cutMs <= SKIP_MS_MIN) return [];
    if (side === 'start') return { fromMs: fromMs + cutMs, toMs, agoMs };
    return { fromMs, toMs: toMs - cutMs, agoMs };
  });
}

/**
 * Beyond SKIPS_MAX, two skips become one, which includes the time between them and ends with the
 * newer. The oldest is left alone, or it would be renewed by every further skip and never end.
 */
function bounded(skips: readonly Skip[]): readonly Skip[] {
  if (skips.length <= SKIPS_MAX) return skips;
  const [first, second, third, ...others] = skips as [Skip, Skip, Skip, ...Skip[]];
  return [first, { ...third, fromMs: second.fromMs }, ...others];
}

function encodeClock({ dateMs, skips }: DateHistory): Uint8Array {
  const lines = skips.map(
    ({ fromMs, toMs, agoMs }) => `skipped ${whole(fromMs)} ${whole(toMs)} ${whole(agoMs)}`,
  );
  return encodeCheckedText([HEADER, `date ${whole(dateMs)}`, ...lines]);
}

function whole(ms: number): string {
  return String(Math.max(0, Math.floor(ms)));
}

function decodeClock(bytes: Uint8Array): DateHistory | undefined {
  const [header, date, ...lines] = decodeCheckedText(bytes) ?? [];
  const [, dateMs] = /^date (\d{1,16})$/.exec(date ?? '') ?? [];
  if (header !== HEADER || dateMs === undefined) return undefined;
  const skips = lines.flatMap((line): Skip[] => {
    const [, from, to, ago] = /^skipped (\d{1,16}) (\d{1,16}) (\d{1,16})$/.exec(line) ?? [];
    return from ? [{ fromMs: Number(from), toMs: Number(to), agoMs: Number(ago) }] : [];
  });
  return { dateMs: Number(dateMs), skips };
}
