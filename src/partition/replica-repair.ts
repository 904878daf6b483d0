/**
 * Repairs unreadable ranges in the older part of a log. Such damage does not violate Raft's safety,
 * because the replica still knows its vote and its log end. So the replica keeps running while the
 * missing entries are copied from another replica. If no replica has them, the repair is retried
 * with backoff.
 */
import type { LogEntry } from '../model/log-entry.ts';
import { isSamePosition, later, showPosition, type Position } from '../model/log-position.ts';
import { Backoff } from '../platform/timers.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import type { Log, LogDamage, LogRange } from '../storage/log.ts';
import { RepairEntries } from './repair-entries.ts';

/**
 * Fetches the missing entries from the other replicas. Rejects if they cannot currently supply all
 * of them.
 */
export type FetchFromOtherReplicas = (gathered: RepairEntries) => Promise<void>;

export interface RepairModules {
  readonly log: Pick<Log, 'repairer' | 'base'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly fetchFromOtherReplicas: FetchFromOtherReplicas;
  /**
   * Durably marks the log as not compacted from position `from` onward. This is needed because a
   * repair copies entries from another replica, which might not have compacted those entries yet.
   */
  readonly restoring: (from: Position) => Promise<void>;
  /**
   * Called before repaired entries are written back to the log. The repair waits for the returned
   * promise, so that the replica can first checkpoint its producer state.
   */
  readonly rewriting?: (entries: readonly LogEntry[]) => Promise<void> | undefined;
  /** Called when a range is readable again. */
  readonly repaired: () => void;
  /** Called when a repair attempt has failed. */
  readonly notRepaired: (fault: unknown) => void;
}

const RETRY_BACKOFF = { initialMs: 2000, maxMs: 10 * 60_000 };
const DAMAGED_RANGES_MAX = 100;

interface DamagedRange {
  readonly from: Position;
  readonly reason: string;
}

export class ReplicaRepair {
  private readonly modules: RepairModules;
  /** The unreadable ranges that are not repaired yet, by position. */
  private readonly open = new Map<string, DamagedRange>();
  private readonly inFlight = new Map<string, Promise<boolean>>();
  private readonly backoff = new Backoff(RETRY_BACKOFF);
  private timer: Timer | undefined;
  private stopped = false;

  constructor(modules: RepairModules) {
    this.modules = modules;
  }

  /**
   * An error message for a damaged range of the log that could not be repaired from another
   * replica. Undefined if there is no such range.
   */
  get obstacle(): string | undefined {
    const [place] = this.open.values();
    return (
      place && `part of its log cannot be read, and no other replica has it now: ${place.reason}`
    );
  }

  /** Reports a failed read. Resolves with true if the read can be retried immediately. */
  found({ at, message }: LogDamage): Promise<boolean> {
    const { position: start } = this.modules.log.base;
    const place = { from: later(at ?? start, start), reason: message };
    const key = showPosition(place.from);
    if (this.stopped || this.open.has(key) || this.open.size >= DAMAGED_RANGES_MAX) {
      return Promise.resolve(false);
    }
    const repairs = this.inFlight.get(key) ?? this.begin(key, place);
    this.inFlight.set(key, repairs);
    return repairs;
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private async begin(key: string, place: DamagedRange): Promise<boolean> {
    this.modules.logger.warn('log-unreadable', { reason: place.reason });
    const isRepaired = await this.tryToRepair(key, place);
    this.inFlight.delete(key);
    return isRepaired;
  }

  private async tryToRepair(key: string, place: DamagedRange): Promise<boolean> {
    const { logger, repaired, notRepaired } = this.modules;
    try {
      await this.repairFrom(place.from);
    } catch (error) {
      if (this.stopped) return false;
      logger.warn('log-not-mended', { reason: place.reason, fault: String(error) });
      this.open.set(key, place);
      this.tryAgainLater();
      notRepaired(error);
      return false;
    }
    logger.info('log-mended', { from: key });
    this.open.delete(key);
    repaired();
    return true;
  }

  private async repairFrom(from: Position): Promise<void> {
    const { log } = this.modules;
    for (let last: Position | undefined; ;) {
      const range = await log.repairer.firstUnreadable(from);
      if (range === undefined) return;
      if (last !== undefined && isSamePosition(last, range.from)) {
        throw new Error('the repaired range is still unreadable');
      }
      last = range.from;
      await log.repairer.repair(await this.fetch(range), (other) => this.fetch(other));
    }
  }

  private async fetch(range: LogRange): Promise<readonly LogEntry[]> {
    const { log, restoring, rewriting, fetchFromOtherReplicas } = this.modules;
    const gathered = new RepairEntries(range);
    gathered.add(await log.repairer.readableOf(range));
    await restoring(range.from);
    await fetchFromOtherReplicas(gathered);
    const entries = gathered.all ?? [];
    await rewriting?.(entries);
    // `restoring` marks the range as not compacted, because the other replica might have sent
    // uncompacted entries. Call it again here, in case a compaction pass finished during the fetch
    // and marked the range as compacted.
    await restoring(range.from);
    return entries;
  }

  private tryAgainLater(): void {
    if (this.timer !== undefined || this.stopped) return;
    this.timer = this.modules.clock.setTimer(this.backoff.next(), () => void this.tryAgain());
  }

  private async tryAgain(): Promise<void> {
    for (const [key, place] of [...this.open]) await this.tryToRepair(key, place);
    this.timer = undefined;
    if (this.open.size > 0) this.tryAgainLater();
    else this.backoff.reset();
  }
}
