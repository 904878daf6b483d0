/**
 * Protects time-based retention from forward jumps of the wall clock. If the clock wrongly jumped
 * ahead by weeks, records and group offsets would expire immediately.
 *
 * So for one day after a jump, the skipped time does not count toward their age. That leaves time
 * to correct the clock. After that day, the skipped time counts again, because it might really have
 * passed: broker downtime and a suspended machine also look like jumps. It
 * counts sooner if a majority of the brokers saw it pass (cluster-time.ts).
 *
 *   timestamp ---- running ---- | skipped: not counted yet | ---- running ---- now
 *
 * The file `clock` stores the recent jumps, and when this broker was last running. Older broker
 * versions do not update that file. So time spent running an older version looks like a jump, and
 * delays deletions by a day.
 */
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import { CoalescingStateWriter } from '../../storage/coalescing-state-writer.ts';

export const CLOCK_FILE = 'clock';
const HEADER = 'flotilla-clock 1';
/**
 * The smallest forward jump of the wall clock that is tracked. Smaller jumps are ignored, because
 * clock corrections and broker restarts cause them routinely.
 */
const SKIP_MS_MIN = 5 * 60_000;
const DISTRUST_MS = 24 * 60 * 60_000;
const STORE_EVERY_MS = 60_000;
/**
 * The maximum number of forward clock jumps that are remembered. Beyond it, the oldest ones are
 * merged.
 */
const SKIPS_MAX = 16;

interface Skip {
  readonly fromMs: number;
  readonly toMs: number;
  /** How long this broker has been running since the wall clock jumped forward. */
  readonly agoMs: number;
}

interface ClockFile {
  readonly dateMs: number;
  readonly skips: readonly Skip[];
}

export interface SkippedTimeModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ClockJumps {
  /** When this broker last ran before this start, or before a longer stop within the last day. */
  readonly lastRanAtMs: number;
  private readonly modules: SkippedTimeModules;
  private skips: readonly Skip[];
  private steadyForMs: number;
  private dateMs: number;
  private monotonicMs: number;
  private storedMs = Number.NEGATIVE_INFINITY;
  private readonly state: CoalescingStateWriter;

  private constructor(directory: string, file: ClockFile, modules: SkippedTimeModules) {
    this.modules = modules;
    this.skips = file.skips;
    this.dateMs = file.dateMs;
    this.steadyForMs = Math.max(0, file.dateMs - (file.skips.at(-1)?.toMs ?? 0));
    this.lastRanAtMs = file.skips[0]?.fromMs ?? file.dateMs;
    this.monotonicMs = modules.clock.monotonic();
    this.state = new CoalescingStateWriter(() => {
      const { dateMs, skips } = this;
      return replaceFile(modules.disk, directory, CLOCK_FILE, encodeClock({ dateMs, skips }));
    });
    this.check();
  }

  static async open(directory: string, modules: SkippedTimeModules): Promise<ClockJumps> {
    const bytes = await readWholeFile(modules.disk, `${directory}/${CLOCK_FILE}`);
    const file = bytes && decodeClock(bytes);
    if (bytes !== undefined && file === undefined) modules.logger.warn('clock-file-unreadable');
    const nowMs = modules.clock.now();
    const jumps = new ClockJumps(directory, file ?? { dateMs: nowMs, skips: [] }, modules);
    // Without a file, nothing is known about the time before this start.
    if (file === undefined) jumps.steadyForMs = 0;
    return jumps;
  }

  /**
   * Returns how many milliseconds the wall clock has skipped in forward jumps since `dateMs`. That
   * time does not count toward the age of a record or offset. Jumps that began before
   * `beginningMs` are left out.
   */
  readonly since = (dateMs: number, beginningMs = -Infinity): number => {
    this.check();
    let skippedMs = 0;
    for (const { fromMs, toMs } of this.skips)
      if (fromMs >= beginningMs) skippedMs += Math.max(0, toMs - Math.max(fromMs, dateMs));
    return skippedMs;
  };

  /** How long this broker has seen the time pass without a forward jump or a long stop. */
  readonly steadyMs = (): number => {
    this.check();
    return this.steadyForMs;
  };

  async close(): Promise<void> {
    this.check();
    this.state.changed();
    await this.state.store().catch(() => undefined);
  }

  private check(): void {
    const { clock, logger } = this.modules;
    const [nowMs, monotonicMs] = [clock.now(), clock.monotonic()];
    const passedMs = monotonicMs - this.monotonicMs;
    const expectedMs = this.dateMs + passedMs;
    this.skips = this.skips
      .map((skip) => ({ ...skip, agoMs: skip.agoMs + passedMs }))
      // Forget the forward clock jumps that are more than a day old, and those that were undone by
      // setting the clock back.
      .filter(({ agoMs, toMs }) => agoMs < DISTRUST_MS && toMs <= nowMs + SKIP_MS_MIN);
    const hasSkipped = nowMs - expectedMs > SKIP_MS_MIN;
    if (hasSkipped) {
      this.skips = bounded([...this.skips, { fromMs: expectedMs, toMs: nowMs, agoMs: 0 }]);
      const [from, to] = [expectedMs, nowMs].map((ms) => new Date(ms).toISOString());
      logger.warn('clock-skipped-time', { from, to });
    }
    this.steadyForMs = hasSkipped ? 0 : this.steadyForMs + passedMs;
    this.dateMs = nowMs;
    this.monotonicMs = monotonicMs;
    if (hasSkipped || monotonicMs - this.storedMs >= STORE_EVERY_MS) this.store();
  }

  private store(): void {
    this.storedMs = this.monotonicMs;
    this.state.changed();
    this.state.store().catch((error: unknown) => {
      this.modules.logger.warn('clock-file-not-written', { reason: String(error) });
    });
  }
}

/**
 * Limits the list of forward clock jumps to SKIPS_MAX by merging the two oldest jumps into one. The
 * merged jump includes the time that really passed between the two.
 */
function bounded(skips: readonly Skip[]): readonly Skip[] {
  if (skips.length <= SKIPS_MAX) return skips;
  const [first, second, ...others] = skips as [Skip, Skip, ...Skip[]];
  return [{ ...second, fromMs: first.fromMs }, ...others];
}

function encodeClock({ dateMs, skips }: ClockFile): Uint8Array {
  const lines = skips.map(
    ({ fromMs, toMs, agoMs }) => `skipped ${whole(fromMs)} ${whole(toMs)} ${whole(agoMs)}`,
  );
  return encodeCheckedText([HEADER, `date ${whole(dateMs)}`, ...lines]);
}

function whole(ms: number): string {
  return String(Math.max(0, Math.floor(ms)));
}

function decodeClock(bytes: Uint8Array): ClockFile | undefined {
  const [header, date, ...lines] = decodeCheckedText(bytes) ?? [];
  const [, dateMs] = /^date (\d{1,16})$/.exec(date ?? '') ?? [];
  if (header !== HEADER || dateMs === undefined) return undefined;
  const skips = lines.flatMap((line): Skip[] => {
    const [, from, to, ago] = /^skipped (\d{1,16}) (\d{1,16}) (\d{1,16})$/.exec(line) ?? [];
    return from === undefined
      ? []
      : [{ fromMs: Number(from), toMs: Number(to), agoMs: Number(ago) }];
  });
  return { dateMs: Number(dateMs), skips };
}
