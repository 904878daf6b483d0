/**
 * The format version of a data directory, stored as `version` in `meta.properties`. A Flotilla
 * release refuses to open a directory whose format is newer than it supports. So a broker upgrades
 * the format only once the cluster can no longer be downgraded to an older release.
 *
 * - Format 2: bookkeeping files such as `journal-files`, which list the other files that must
 * exist. The code calls this format "exact".
 * - Format 8: that of 0.13.0. A broker migrates an older directory to it on opening.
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
export const BASE_FORMAT = 8;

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
  private wanted = 0;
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

  /** True if the bookkeeping files, such as `journal-files`, can be trusted. */
  get isExact(): boolean {
    return this.meta.formatVersion >= EXACT_FORMAT;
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
    await this.write({ journals });
  }

  /** Raises an older directory to `BASE_FORMAT`. Its bookkeeping files must be durable by now. */
  async migrate(): Promise<void> {
    if (this.meta.formatVersion < BASE_FORMAT) await this.writeVersion(BASE_FORMAT);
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

  private get isRaised(): boolean {
    return this.meta.formatVersion >= this.wanted;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.retry?.cancel();
    await this.raising;
  }

  private async store(): Promise<void> {
    const { clock, logger } = this.modules;
    try {
      await this.writeVersion(this.wanted);
    } catch (error) {
      logger.warn('directory-format-not-raised', { reason: String(error) });
      if (this.isClosed) return;
      this.retry = clock.setTimer(RETRY_MS, () => {
        this.retry = undefined;
        this.raise(this.wanted);
      });
    }
  }

  private async writeVersion(version: number): Promise<void> {
    await this.write({ formatVersion: version });
    this.modules.logger.info('directory-format-raised', { version });
  }

  private async write(change: Partial<MetaProperties>): Promise<void> {
    const meta = { ...this.meta, ...change };
    await replaceFile(this.modules.disk, this.directory, META_PROPERTIES, encodeMeta(meta));
    this.meta = meta;
  }
}

/** The file in a data directory that holds the frames of slow clients. */
export const SPILL = 'spill';
