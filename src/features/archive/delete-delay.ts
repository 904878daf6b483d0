/**
 * Decides when what the archive has dropped may be deleted (`remote.delete.delay.ms`). Deleting
 * cannot be undone, so neither the setting nor the clock of a single broker decides.
 */
import { ARCHIVE_SETTINGS } from '../../config/archive-settings.ts';
import { withTimeout } from '../../platform/timers.ts';
import type { ArchiveHostModules } from './archiver-interface.ts';
import { queryMachineSettings } from './machine-settings.ts';

const SETTING = 'remote.delete.delay.ms';
const CACHE_MS = 30_000;
/** DeleteRecords waits for the time, and must not time out because a broker is down. */
const TIME_WAIT_MS = 500;

export class DeleteDelay {
  private readonly modules: ArchiveHostModules;
  private latest:
    | { readonly atMs: number; readonly result: Promise<number | undefined> }
    | undefined;

  constructor(modules: ArchiveHostModules) {
    this.modules = modules;
  }

  /** The time to record for a drop or a catalog. Falls back to this broker's clock. */
  async now(): Promise<number> {
    const { clock, clusterTime } = this.modules;
    await withTimeout(clock, TIME_WAIT_MS, clusterTime.ready(), () => undefined);
    return clusterTime.latestDate();
  }

  /** False unless a majority of the machines responds. The longest of their delays applies. */
  async hasPassedSince(droppedMs: number): Promise<boolean> {
    const { clusterTime } = this.modules;
    const [delayMs] = await Promise.all([this.agreed(), clusterTime.ready()]);
    return delayMs !== undefined && clusterTime.ageOf(droppedMs) >= delayMs;
  }

  /** The longest of the brokers' delays. Falls back to this broker's. */
  async delayMs(): Promise<number> {
    return (await this.agreed()) ?? this.modules.config.remoteDeleteDelayMs;
  }

  private agreed(): Promise<number | undefined> {
    const atMs = this.modules.clock.monotonic();
    if (this.latest === undefined || atMs - this.latest.atMs > CACHE_MS) {
      this.latest = { atMs, result: this.query().catch(() => undefined) };
    }
    return this.latest.result;
  }

  private async query(): Promise<number | undefined> {
    const responses = await queryMachineSettings(this.modules);
    // An older broker has no such setting, and keeps deleted topics and catalogs for the default.
    const delays = responses?.map((own) =>
      Number(own.find(({ name }) => name === SETTING)?.value ?? ARCHIVE_SETTINGS[SETTING].default),
    );
    return delays && Math.max(...delays);
  }
}
