/**
 * A place in the past of a log that cannot be read takes away no promise: the replica still knows its vote and its end. So it
 * goes on, and this writes what is missing again, as another replica has it. While none has it, this tries again with
 * growing pauses.
 */
import type { LogEntry } from '../model/log-entry.ts';
import { isSamePosition, later, showPosition, type Position } from '../model/position.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import type { Log, LogDamage, Stretch } from '../storage/log.ts';
import { GatheredEntries } from './gathered-entries.ts';

/** Asks the other replicas for what is missing. Rejects when they do not have all of it now. */
export type GatherElsewhere = (gathered: GatheredEntries) => Promise<void>;

export interface RepairModules {
  readonly log: Pick<Log, 'repairer' | 'base'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly gatherElsewhere: GatherElsewhere;
  /** Entries from there on may come from another replica. Resolves when this is durable. */
  readonly restoring: (from: Position) => Promise<void>;
  /** These entries are written next. Resolves when what must be known of them is durable. */
  readonly rewriting?: (entries: readonly LogEntry[]) => Promise<void> | undefined;
  /** Something can be read again. */
  readonly repaired: () => void;
  /** Something cannot be read for now. */
  readonly notRepaired: (fault: unknown) => void;
}

const FIRST_PAUSE_MS = 2000;
const LONGEST_PAUSE_MS = 10 * 60_000;
const PLACES_MAX = 100;

interface Place {
  readonly from: Position;
  readonly reason: string;
}

export class ReplicaRepair {
  private readonly modules: RepairModules;
  /** The places where reads failed and that are not repaired yet, by position. */
  private readonly open = new Map<string, Place>();
  private readonly underWay = new Map<string, Promise<boolean>>();
  private pauseMs = FIRST_PAUSE_MS;
  private timer: Timer | undefined;
  private stopped = false;

  constructor(modules: RepairModules) {
    this.modules = modules;
  }

  /** Says what cannot be read, here or on another replica. */
  get obstacle(): string | undefined {
    const [place] = this.open.values();
    return (
      place && `part of its log cannot be read, and no other replica has it now: ${place.reason}`
    );
  }

  /** A read has failed. Resolves with true when it may be repeated at once. */
  found({ at, message }: LogDamage): Promise<boolean> {
    const { position: start } = this.modules.log.base;
    const place = { from: later(at ?? start, start), reason: message };
    const key = showPosition(place.from);
    if (this.stopped || this.open.has(key) || this.open.size >= PLACES_MAX) {
      return Promise.resolve(false);
    }
    const repairs = this.underWay.get(key) ?? this.begin(key, place);
    this.underWay.set(key, repairs);
    return repairs;
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private async begin(key: string, place: Place): Promise<boolean> {
    this.modules.logger.warn('log-unreadable', { reason: place.reason });
    const isRepaired = await this.tryToRepair(key, place);
    this.underWay.delete(key);
    return isRepaired;
  }

  private async tryToRepair(key: string, place: Place): Promise<boolean> {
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
      const stretch = await log.repairer.firstUnreadable(from);
      if (stretch === undefined) return;
      if (last !== undefined && isSamePosition(last, stretch.from)) {
        throw new Error('the disk does not keep what is written there');
      }
      last = stretch.from;
      await log.repairer.repair(await this.fetch(stretch), (other) => this.fetch(other));
    }
  }

  private async fetch(stretch: Stretch): Promise<readonly LogEntry[]> {
    const { log, restoring, rewriting, gatherElsewhere } = this.modules;
    const gathered = new GatheredEntries(stretch);
    gathered.add(await log.repairer.readableOf(stretch));
    await restoring(stretch.from);
    await gatherElsewhere(gathered);
    const entries = gathered.all ?? [];
    await rewriting?.(entries);
    // A pass of compaction may have ended meanwhile.
    await restoring(stretch.from);
    return entries;
  }

  private tryAgainLater(): void {
    if (this.timer !== undefined || this.stopped) return;
    this.timer = this.modules.clock.setTimer(this.pauseMs, () => void this.tryAgain());
    this.pauseMs = Math.min(2 * this.pauseMs, LONGEST_PAUSE_MS);
  }

  private async tryAgain(): Promise<void> {
    for (const [key, place] of [...this.open]) await this.tryToRepair(key, place);
    this.timer = undefined;
    if (this.open.size > 0) this.tryAgainLater();
    else this.pauseMs = FIRST_PAUSE_MS;
  }
}
