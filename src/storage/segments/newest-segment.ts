/**
 * Names the newest segment of a log outside of it, or a start could not miss that file. The name is in the name of an
 * empty file, `newest-00000000000000000042`, so one rename replaces it.
 *
 * It stands for a segment whose first write is durable. So a segment is named after that write, and before anybody hears
 * of it; and another one is named, or none, before a segment is deleted. Whatever a crash leaves, the named segment is
 * there and has something. Older versions know nothing of this file: they would leave a wrong one behind.
 */
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { removeIfThere } from '../disk/framed-file.ts';

const NAME = /^newest-(\d{20})$/;

/** Undefined if the directory names none. */
export function newestSegmentIn(names: readonly string[]): string | undefined {
  return stemsIn(names).sort().at(-1);
}

export class NewestSegment {
  private readonly disk: Disk;
  private readonly directory: string;
  /** All that may be there: after a failure, more than one. */
  private stems: readonly string[];

  constructor(disk: Disk, directory: string, names: readonly string[]) {
    this.disk = disk;
    this.directory = directory;
    this.stems = stemsIn(names);
  }

  isNamed(stem: string): boolean {
    return this.stems.length === 1 && this.stems[0] === stem;
  }

  /** Whether the newest segment may have this name, also after a failure that left it open. */
  mayName(stem: string): boolean {
    return this.stems.includes(stem);
  }

  /** Durable when it resolves. The segment is no longer needed under its name: another one is the newest, or none. */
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

  /** The segment is durable without this, so a failure is only logged, and the next write tries again. */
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

  /** Everything in the directory was deleted. */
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
