/** Logs what retention has deleted, and notices when a timestamp in the future blocks it. */
import type { Replica, RetentionBlocker } from '../../partition/replica.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { LogSettings, SegmentView } from '../../storage/log.ts';
import { agesFromMs } from '../../storage/retention.ts';

interface RetentionReportModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

const WINDOW_MS = 60_000;
const LINES_PER_WINDOW = 60;
/** One busy partition must not use up the lines of the others. */
const LINES_PER_PARTITION = 2;
/** The default of `message.timestamp.after.max.ms`. */
const FUTURE_MS_MIN = 3_600_000;

export class RetentionReport {
  private readonly modules: RetentionReportModules;
  private windowEndMs = -Infinity;
  /** The partition of each line in this window. */
  private lines: string[] = [];
  private unlogged = 0;

  constructor(modules: RetentionReportModules) {
    this.modules = modules;
  }

  /** Begins a new window if it is time, and says how many lines the last one left out. */
  flush(): void {
    const { clock, logger } = this.modules;
    if (clock.monotonic() < this.windowEndMs) return;
    if (this.unlogged > 0) logger.info('retention-deleted-more', { deletions: this.unlogged });
    this.windowEndMs = clock.monotonic() + WINDOW_MS;
    this.lines = [];
    this.unlogged = 0;
  }

  /** `start` is the log start offset before the check, and `first` the first segment after it. */
  checked(
    replica: Replica,
    settings: LogSettings,
    start: number,
    first: SegmentView | undefined,
  ): void {
    const { clock, logger } = this.modules;
    const partition = replica.options.name;
    const { logStartOffset: end, isTrimmed, newestExpiredMs: newestMs = 0 } = replica.log;
    if (end > start && !isTrimmed && this.mayLog(partition)) {
      const { retentionMs, retentionBytes } = settings;
      const isByAge =
        retentionMs >= 0 && (retentionBytes < 0 || clock.now() - newestMs > retentionMs);
      logger.info('retention-deleted', {
        partition,
        firstOffset: start,
        lastOffset: end - 1,
        limit: isByAge ? `retention.ms=${retentionMs}` : `retention.bytes=${retentionBytes}`,
        newestTimestamp: showTimestamp(newestMs),
      });
    }
    const blocker = blockingSegment(first, settings, clock.now());
    if (blocker !== undefined && replica.retentionBlocker === undefined && this.mayLog(partition)) {
      const { timestampMs, endOffset } = blocker;
      logger.warn('retention-blocked', {
        partition,
        timestamp: showTimestamp(timestampMs),
        endOffset,
      });
    }
    replica.retentionBlocker = blocker;
  }

  private mayLog(partition: string): boolean {
    const { lines } = this;
    const hasRoom =
      lines.length < LINES_PER_WINDOW &&
      lines.filter((one) => one === partition).length < LINES_PER_PARTITION;
    if (hasRoom) lines.push(partition);
    else this.unlogged += 1;
    return hasRoom;
  }
}

function blockingSegment(
  first: SegmentView | undefined,
  { retentionMs }: LogSettings,
  nowMs: number,
): RetentionBlocker | undefined {
  if (first === undefined || retentionMs < 0) return undefined;
  const isOld = nowMs - first.createdMs > retentionMs;
  return isOld ? blockerOf(agesFromMs(first), first.to.nextOffset, nowMs) : undefined;
}

/** Undefined unless the newest timestamp of a segment or an archived object is far in the future. */
export function blockerOf(
  timestampMs: number,
  endOffset: number,
  nowMs: number,
): RetentionBlocker | undefined {
  return timestampMs > nowMs + FUTURE_MS_MIN ? { timestampMs, endOffset } : undefined;
}

/** A producer can send a timestamp beyond the range of dates. */
export function showTimestamp(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? String(ms) : date.toISOString();
}
