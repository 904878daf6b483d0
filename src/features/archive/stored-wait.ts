/**
 * Keeps the value of `cluster recover --archive-wait` in the data directory. Otherwise a survivor that
 * restarts would go on without records that the operator chose to wait for.
 */
import { ConcurrencyLimiter } from '../../base/concurrency-limiter.ts';
import {
  readWholeFile,
  removeIfThere,
  replaceFile,
} from '../../storage/disk/checksummed-binary-file.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';
import type { ArchiveContext } from './context.ts';

const FILE = 'archive-wait';
const HEADER = 'flotilla-archive-wait 1';

type Modules = Pick<ArchiveContext, 'config' | 'disk'>;

export class StoredWait {
  /** Undefined if the operator has chosen nothing. */
  ms: number | undefined;
  readonly loaded: Promise<void>;
  private readonly modules: Modules;
  private readonly access = new ConcurrencyLimiter(1);

  constructor(modules: Modules) {
    this.modules = modules;
    this.loaded = this.access.run(async () => {
      const bytes = await readWholeFile(modules.disk, this.path).catch(() => undefined);
      const [header, ms] = (bytes && decodeCheckedText(bytes)) ?? [];
      if (header === HEADER) this.ms = Number(ms);
    });
  }

  set(ms: number): Promise<void> {
    const { disk, config } = this.modules;
    return this.access.run(async () => {
      await replaceFile(disk, config.dataDir, FILE, encodeCheckedText([HEADER, String(ms)]));
      this.ms = ms;
    });
  }

  clear(): Promise<void> {
    const { disk, config } = this.modules;
    return this.access.run(async () => {
      if (this.ms === undefined) return;
      this.ms = undefined;
      await removeIfThere(disk, this.path);
      await disk.syncDirectory(config.dataDir);
    });
  }

  private get path(): string {
    return `${this.modules.config.dataDir}/${FILE}`;
  }
}
