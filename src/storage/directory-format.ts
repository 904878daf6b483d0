/**
 * The format version of a data directory, stored as `version` in `meta.properties`. A Flotilla
 * release refuses to open a directory whose format is newer than it supports. So a broker upgrades
 * the format only once the cluster can no longer be downgraded to an older release.
 *
 * Each format locks out the releases that lack a certain feature:
 *
 * - Format 2: bookkeeping files such as `journal-files`, which list the other files that must
 * exist. An older release would not update these lists. The code calls this format "exact".
 * - Format 3: compacted topics. An older release would delete their records by age.
 * - Format 4: transactions.
 * - Format 5: groups other than classic groups.
 * - Format 6: fenced brokers, and the features of metadata levels 7 to 9.
 * - Format 7: pages of delayed records in `__consumer_offsets`.
 * - Format 8: protected topics. An older release would delete them.
 * - Format 9: scheduled records are stored by key, and committed offsets have key limits.
 */
import type { Clock, Timer } from '../platform/clock.ts';
import type { Disk } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import { replaceFile } from './disk/checksummed-binary-file.ts';
import {
  encodeMeta,
  META_PROPERTIES,
  readMetaProperties,
  type MetaProperties,
} from './meta-properties.ts';

const RETRY_MS = 5000;
const EXACT_FORMAT = 2;
const GAPS_FORMAT = 3;
export const FENCE_FORMAT = 6;

export interface DirectoryFormatModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class DirectoryFormat {
  private readonly directory: string;
  private readonly modules: DirectoryFormatModules;
  private meta: MetaProperties;
  private raising: Promise<void> | undefined;
  private retry: Timer | undefined;
  private readonly waiting: (() => void)[] = [];
  private wanted = 0;
  private preparation: (() => Promise<void>) | undefined;
  private isClosed = false;

  private constructor(directory: string, meta: MetaProperties, modules: DirectoryFormatModules) {
    this.directory = directory;
    this.meta = meta;
    this.modules = modules;
  }

  static async open(directory: string, modules: DirectoryFormatModules): Promise<DirectoryFormat> {
    return new DirectoryFormat(
      directory,
      await readMetaProperties(modules.disk, directory),
      modules,
    );
  }

  /**
   * True if the directory has format 2 or later. That format locks out old Flotilla versions that
   * do not update the bookkeeping files (such as `journal-files`), so those files can be trusted.
   */
  get isExact(): boolean {
    return this.meta.formatVersion >= EXACT_FORMAT;
  }

  /**
   * True if the directory has format 3 or later, which allows compacted logs. Old Flotilla versions
   * that cannot read such logs reject this format.
   */
  get hasGaps(): boolean {
    return this.meta.formatVersion >= GAPS_FORMAT;
  }

  /**
   * The names of the per-thread journals that an earlier, multithreaded version left in this
   * directory.
   */
  get journals(): readonly string[] {
    return this.meta.journals ?? [];
  }

  /**
   * Saves the names of the legacy per-thread journals that are still needed to `meta.properties`.
   * Resolves when the change is durable.
   *
   * Call this only before the first format upgrade (`raise`), or after `close`. An upgrade writes
   * the same file, and the two writes must not overlap.
   */
  async nameJournals(journals: readonly string[]): Promise<void> {
    if (journals.join() === this.journals.join()) return;
    const meta = { ...this.meta, journals };
    await replaceFile(this.modules.disk, this.directory, META_PROPERTIES, encodeMeta(meta));
    this.meta = meta;
  }

  /**
   * Calls `then` once, as soon as the directory has format 2 or later (`isExact`). That is either
   * immediately or after the format has been upgraded.
   */
  whenExact(then: () => void): void {
    if (this.isExact) then();
    else this.waiting.push(then);
  }

  /**
   * Sets a callback that runs before the directory is upgraded from format 1. A failed upgrade is
   * retried, so the callback must be safe to run again after it was interrupted.
   */
  prepare(step: () => Promise<void>): void {
    this.preparation = step;
  }

  /**
   * Upgrades the data directory to format `version`, and retries until that succeeds. Older
   * releases cannot read the new format, so call this only when the cluster can no longer be
   * downgraded to them.
   */
  raise(version: number): void {
    this.wanted = Math.max(this.wanted, version);
    if (this.isRaised || this.isClosed || this.retry !== undefined) return;
    this.raising ??= this.store().finally(() => {
      this.raising = undefined;
      this.raise(this.wanted);
    });
  }

  /** Like `raise`, but resolves with whether the format is durable after one attempt. */
  async raiseNow(version: number): Promise<boolean> {
    await this.raising;
    this.raise(version);
    await this.raising;
    return this.meta.formatVersion >= version;
  }

  private get isRaised(): boolean {
    return this.meta.formatVersion >= this.wanted;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.retry?.cancel();
    await this.raising;
  }

  private async store(): Promise<void> {
    const { disk, clock, logger } = this.modules;
    const meta = { ...this.meta, formatVersion: this.wanted };
    try {
      if (!this.isExact) await this.preparation?.();
      await replaceFile(disk, this.directory, META_PROPERTIES, encodeMeta(meta));
    } catch (error) {
      logger.warn('directory-format-not-raised', { reason: String(error) });
      if (this.isClosed) return;
      this.retry = clock.setTimer(RETRY_MS, () => {
        this.retry = undefined;
        this.raise(this.wanted);
      });
      return;
    }
    this.meta = meta;
    logger.info('directory-format-raised', { version: meta.formatVersion });
    if (this.isExact) for (const then of this.waiting.splice(0)) then();
  }
}

/** The file in a data directory that holds the frames of slow clients. */
export const SPILL = 'spill';
