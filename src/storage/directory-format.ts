/**
 * The format of a data directory: `version` in `meta.properties`. Every version of Flotilla refuses a newer one. A directory
 * gets the next format when no broker of the cluster can go back to a version that does not read it.
 *
 * Format 2: no version has been at work since that leaves some files stale. So a file that names others, or says that there
 * are none, can be trusted. Format 3: nor one that does not know compacted topics, and would delete their records by age.
 * Format 4: nor one that does not know transactions.
 * Format 5: nor one that knows only classic groups.
 */
import type { Clock, Timer } from '../platform/clock.ts';
import type { Disk } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import { replaceFile } from './disk/framed-file.ts';
import {
  encodeMeta,
  META_PROPERTIES,
  readMetaProperties,
  type MetaProperties,
} from './meta-properties.ts';

const RETRY_MS = 5000;
const EXACT_FORMAT = 2;
const GAPS_FORMAT = 3;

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

  /** No version has been at work here, or will be, that leaves some files stale. */
  get isExact(): boolean {
    return this.meta.formatVersion >= EXACT_FORMAT;
  }

  /** Nor any that does not know the gaps of compacted logs. */
  get hasGaps(): boolean {
    return this.meta.formatVersion >= GAPS_FORMAT;
  }

  /** The thread journals that an earlier version left here. */
  get journals(): readonly string[] {
    return this.meta.journals ?? [];
  }

  /** Durable when it resolves. Only before `raise` or after `close`, because that writes the same file. */
  async nameJournals(journals: readonly string[]): Promise<void> {
    if (journals.join() === this.journals.join()) return;
    const meta = { ...this.meta, journals };
    await replaceFile(this.modules.disk, this.directory, META_PROPERTIES, encodeMeta(meta));
    this.meta = meta;
  }

  /** Calls back once, as soon as `isExact` is true: now, or when the format was raised. */
  whenExact(then: () => void): void {
    if (this.isExact) then();
    else this.waiting.push(then);
  }

  /** What has to be true in a directory that is exact. Done before each try to make it so: a rest of one does no harm. */
  prepare(step: () => Promise<void>): void {
    this.preparation = step;
  }

  /** No broker of this cluster goes back to a version that does not read this format. Tries until the directory says so. */
  raise(version: number): void {
    this.wanted = Math.max(this.wanted, version);
    if (this.isRaised || this.isClosed || this.retry !== undefined) return;
    this.raising ??= this.store().finally(() => {
      this.raising = undefined;
      this.raise(this.wanted);
    });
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
