/**
 * Decides when what the archive has dropped may be deleted (`remote.delete.delay.ms`). Deleting
 * cannot be undone, so neither the setting nor the clock of a single broker decides.
 */
import { ARCHIVE_SETTINGS } from '../../config/archive-settings.ts';
import { withTimeout } from '../../platform/timers.ts';
import { successesIn } from '../../cluster/query-result.ts';
import type { ArchiveHostModules } from './archiver-interface.ts';
import { clockAheadMs } from '../../cluster/cluster-time.ts';

interface Agreement {
  readonly delayMs: number;
  /**
   * The two median wall clocks, as offsets from this broker's monotonic clock. They differ only if
   * an even number of brokers responded.
   */
  readonly earlierClockMs: number;
  readonly laterClockMs: number;
}

const SETTING = 'remote.delete.delay.ms';
const CACHE_MS = 30_000;
/** DeleteRecords waits for the time, and must not time out because a broker is down. */
const TIME_WAIT_MS = 500;

export class DeleteDelay {
  private readonly modules: ArchiveHostModules;
  private latest:
    | { readonly atMs: number; readonly result: Promise<Agreement | undefined> }
    | undefined;

  constructor(modules: ArchiveHostModules) {
    this.modules = modules;
  }

  /** The time to record for a drop or a catalog. Falls back to this broker's clock. */
  async now(): Promise<number> {
    const { clock } = this.modules;
    const agreed = await withTimeout(clock, TIME_WAIT_MS, this.agreement(), () => undefined);
    if (agreed === undefined) return Math.floor(clock.now());
    return Math.round(clock.monotonic() + agreed.laterClockMs);
  }

  /** False unless a majority of the brokers responds. The longest of their delays applies. */
  async hasPassedSince(droppedMs: number): Promise<boolean> {
    const { clock, skippedSince } = this.modules;
    const agreed = await this.agreement();
    if (agreed === undefined) return false;
    const nowMs = clock.monotonic() + agreed.earlierClockMs;
    return nowMs - droppedMs - skippedSince(droppedMs) >= agreed.delayMs;
  }

  /** The longest of the brokers' delays. Falls back to this broker's. */
  async delayMs(): Promise<number> {
    return (await this.agreement())?.delayMs ?? this.modules.config.remoteDeleteDelayMs;
  }

  private agreement(): Promise<Agreement | undefined> {
    const atMs = this.modules.clock.monotonic();
    if (this.latest === undefined || atMs - this.latest.atMs > CACHE_MS) {
      this.latest = { atMs, result: this.query().catch(() => undefined) };
    }
    return this.latest.result;
  }

  private async query(): Promise<Agreement | undefined> {
    const { brokers } = this.modules.image();
    const [delays, clocks] = await Promise.all([this.readDelays(), this.readClocks()]);
    if (Math.min(delays.length, clocks.length) <= brokers.length / 2) return undefined;
    return {
      delayMs: Math.max(...delays),
      earlierClockMs: clocks[(clocks.length - 1) >> 1]!,
      laterClockMs: clocks[clocks.length >> 1]!,
    };
  }

  private async readDelays(): Promise<number[]> {
    const { querySettings, image } = this.modules;
    const responses = await Promise.all(image().brokers.map(({ nodeId }) => querySettings(nodeId)));
    // An older broker has no such setting, and keeps deleted topics and catalogs for the default.
    return successesIn(responses.flat()).map(({ own }) =>
      Number(own.find(({ name }) => name === SETTING)?.value ?? ARCHIVE_SETTINGS[SETTING].default),
    );
  }

  /** In ascending order. */
  private async readClocks(): Promise<number[]> {
    const { queryLoads, clock } = this.modules;
    const askedMs = clock.now();
    const loads = successesIn(await queryLoads());
    const answeredMs = clock.now();
    const ownMs = answeredMs - clock.monotonic();
    return loads
      .flatMap(({ own }) => own.timeMs ?? [])
      .map((timeMs) => ownMs + clockAheadMs(timeMs, { askedMs, answeredMs }))
      .toSorted((a, b) => a - b);
  }
}
