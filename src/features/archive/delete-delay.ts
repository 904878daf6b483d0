/**
 * Decides when what the archive has dropped may be deleted (`remote.delete.delay.ms`). Deleting
 * cannot be undone, so neither the setting nor the clock of a single broker decides.
 */
import { registeredValues } from '../../cluster/cluster-defaults.ts';
import { unfencedBrokers } from '../../metadata/fenced-brokers.ts';
import { withTimeout } from '../../platform/timers.ts';
import type { ArchiveHostModules } from './archiver-interface.ts';

/** DeleteRecords waits for the time, and must not time out because a broker is down. */
const TIME_WAIT_MS = 500;

export class DeleteDelay {
  private readonly modules: ArchiveHostModules;

  constructor(modules: ArchiveHostModules) {
    this.modules = modules;
  }

  /** The time to record for a drop or a catalog. Falls back to this broker's clock. */
  async now(): Promise<number> {
    const { clock, clusterTime } = this.modules;
    await withTimeout(clock, TIME_WAIT_MS, clusterTime.ready(), () => undefined);
    return clusterTime.latestDate();
  }

  /** False while the brokers' delays are unknown. */
  async hasPassedSince(droppedMs: number): Promise<boolean> {
    const { clusterTime } = this.modules;
    await clusterTime.ready();
    return clusterTime.ageOf(droppedMs) >= (this.longest() ?? Infinity);
  }

  /** The longest of the brokers' delays. Falls back to this broker's. */
  delayMs(): number {
    return this.longest() ?? this.modules.config.remoteDeleteDelayMs;
  }

  private longest(): number | undefined {
    const { modules } = this;
    const all = registeredValues(
      unfencedBrokers(modules.image()),
      modules,
      'remote.delete.delay.ms',
    );
    return all && Math.max(...all.map(Number));
  }
}
