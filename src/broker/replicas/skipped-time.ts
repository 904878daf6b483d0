/**
 * A wall clock can be wrong by weeks, and whatever is deleted by its age would go at once: records, and the offsets of
 * groups. So time that the clock skipped counts for no age until a day later. Then somebody has corrected the clock, or
 * the time has truly passed: this broker was off, or its machine slept.
 *
 *   stamped ---- lived through ---- | skipped: not counted yet | ---- lived through ---- now
 *
 * The file `clock` has the date until which this broker was running, and what it skipped lately. An older version that ran
 * meanwhile leaves an old date there, and then things are deleted a day later.
 */
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checked-text.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/framed-file.ts';
import { LatestState } from '../../storage/latest-state.ts';

export const CLOCK_FILE = 'clock';
const HEADER = 'flotilla-clock 1';
/** Clocks are corrected by less all the time, and brokers restart. */
const SKIP_MS_MIN = 5 * 60_000;
const DOUBTED_MS = 24 * 60 * 60_000;
const STORE_EVERY_MS = 60_000;
/** More of them become one. */
const SKIPS_MAX = 16;

interface Skip {
  readonly fromMs: number;
  readonly toMs: number;
  /** For how long this broker has been running since. */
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

export class SkippedTime {
  private readonly modules: SkippedTimeModules;
  private skips: readonly Skip[];
  private dateMs: number;
  private monotonicMs: number;
  private storedMs = Number.NEGATIVE_INFINITY;
  private readonly state: LatestState;

  private constructor(directory: string, file: ClockFile, modules: SkippedTimeModules) {
    this.modules = modules;
    this.skips = file.skips;
    this.dateMs = file.dateMs;
    this.monotonicMs = modules.clock.monotonic();
    this.state = new LatestState(() => {
      const { dateMs, skips } = this;
      return replaceFile(modules.disk, directory, CLOCK_FILE, encodeClock({ dateMs, skips }));
    });
    this.look();
  }

  static async open(directory: string, modules: SkippedTimeModules): Promise<SkippedTime> {
    const bytes = await readWholeFile(modules.disk, `${directory}/${CLOCK_FILE}`);
    const file = bytes && decodeClock(bytes);
    if (bytes !== undefined && file === undefined) modules.logger.warn('clock-file-unreadable');
    return new SkippedTime(directory, file ?? { dateMs: modules.clock.now(), skips: [] }, modules);
  }

  /** How much of the time from this date until now does not count for an age. */
  readonly since = (dateMs: number): number => {
    this.look();
    let skippedMs = 0;
    for (const { fromMs, toMs } of this.skips)
      skippedMs += Math.max(0, toMs - Math.max(fromMs, dateMs));
    return skippedMs;
  };

  async close(): Promise<void> {
    await this.state.store().catch(() => undefined);
  }

  private look(): void {
    const { clock, logger } = this.modules;
    const [nowMs, monotonicMs] = [clock.now(), clock.monotonic()];
    const passedMs = monotonicMs - this.monotonicMs;
    const expectedMs = this.dateMs + passedMs;
    this.skips = this.skips
      .map((skip) => ({ ...skip, agoMs: skip.agoMs + passedMs }))
      // A clock that was set back has not skipped it after all.
      .filter(({ agoMs, toMs }) => agoMs < DOUBTED_MS && toMs <= nowMs + SKIP_MS_MIN);
    const hasSkipped = nowMs - expectedMs > SKIP_MS_MIN;
    if (hasSkipped) {
      this.skips = bounded([...this.skips, { fromMs: expectedMs, toMs: nowMs, agoMs: 0 }]);
      const [from, to] = [expectedMs, nowMs].map((ms) => new Date(ms).toISOString());
      logger.warn('clock-skipped-time', { from, to });
    }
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

/** Counts what lies between the two oldest as skipped, too. */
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
