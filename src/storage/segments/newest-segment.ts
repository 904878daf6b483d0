/**
 * An empty marker file records which segment of a log is the newest, so that recovery notices if
 * that segment is missing. The segment name is part of the marker's file name, as in
 * `newest-00000000000000000042`, so a single rename updates it.
 *
 * After any crash, the marker must point to a segment that exists and is not empty. So the marker
 * is renamed for a new segment after the segment's first write is durable, but before that write is
 * acknowledged. Before a segment is deleted, a marker that points to it is renamed or removed.
 */
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { removeIfThere } from '../disk/checksummed-binary-file.ts';

const NAME = /^newest-(\d{20})$/;

/**
 * Finds the `newest-*` marker file in a directory listing (`names`), and returns the segment name
 * that it records. Returns undefined if there is no marker file.
 */
export function newestSegmentIn(names: readonly string[]): string | undefined {
  return stemsIn(names).sort().at(-1);
}

export class NewestSegment {
  private readonly disk: Disk;
  private readonly directory: string;
  /**
   * The segment names that the marker file might contain. Normally there is at most one. After a
   * failed update, the marker might have either the old name or the new one, so both are listed.
   */
  private stems: readonly string[];

  constructor(disk: Disk, directory: string, names: readonly string[]) {
    this.disk = disk;
    this.directory = directory;
    this.stems = stemsIn(names);
  }

  isNamed(stem: string): boolean {
    return this.stems.length === 1 && this.stems[0] === stem;
  }

  /**
   * True if the marker file on disk may currently record this segment as the newest. After an
   * update of that file with an unknown outcome, this can be true for several segments.
   */
  mayName(stem: string): boolean {
    return this.stems.includes(stem);
  }

  /**
   * Updates the marker file so that it names the segment `stem`, or deletes the file if `stem` is
   * undefined. Resolves when the change is durable. After that, it is safe to delete the segment
   * that the file named before.
   */
  async replace(stem: string | undefined): Promise<void> {
    if (stem === undefined ? this.stems.length === 0 : this.isNamed(stem)) return;
    const before = this.stems;
    if (stem !== undefined) this.stems = [...new Set([...before, stem])];
    if (stem !== undefined && before.length === 1) {
      await this.disk.rename(this.pathOf(before[0]!), this.pathOf(stem));
    } else {
      if (stem !== undefined) await this.create(stem);
      for (const other of before) {
        if (other !== stem) await removeIfThere(this.disk, this.pathOf(other));
      }
    }
    await this.disk.syncDirectory(this.directory);
    this.stems = stem === undefined ? [] : [stem];
  }

  /**
   * Tries to record this segment as the newest. The segment is durable either way, so a failure is
   * only logged and the next write tries again.
   */
  async nameIfPossible(stem: string, logger: Logger): Promise<void> {
    try {
      await this.replace(stem);
    } catch (error) {
      const { directory } = this;
      logger.warn('log-newest-not-named', {
        directory,
        segment: stem,
        reason: String(error),
      });
    }
  }

  /** Called after everything in the directory was deleted. */
  forget(): void {
    this.stems = [];
  }

  private async create(stem: string): Promise<void> {
    const file = await this.disk.open(this.pathOf(stem), 'write');
    await file.close();
  }

  private pathOf(stem: string): string {
    return `${this.directory}/newest-${stem}`;
  }
}

function stemsIn(names: readonly string[]): string[] {
  return names.flatMap((name) => NAME.exec(name)?.[1] ?? []);
}
