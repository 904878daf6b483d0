import type { Retention } from '../../storage/log.ts';
import type { ArchiveContext } from './context.ts';

const ROUNDS_BETWEEN_DROPS = 12;

/**
 * Makes retention and merging share one update in several rounds. Each such update stores a copy of
 * the head, which every sweep then has to read. A change of the retention applies at once.
 */
export class DropSchedule {
  private readonly context: ArchiveContext;
  private last: (Retention & { readonly atMs: number }) | undefined;

  constructor(context: ArchiveContext) {
    this.context = context;
  }

  isDue({ retentionMs, retentionBytes }: Retention): boolean {
    const { last } = this;
    const { clock, config, limits } = this.context;
    if (last?.retentionMs !== retentionMs || last.retentionBytes !== retentionBytes) return true;
    const roundsMs = ROUNDS_BETWEEN_DROPS * config.remoteUploadIntervalMs;
    return clock.monotonic() - last.atMs >= Math.min(roundsMs, limits.dropIntervalMsMax);
  }

  dropped(retention: Retention): void {
    this.last = { ...retention, atMs: this.context.clock.monotonic() };
  }
}
