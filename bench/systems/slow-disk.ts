/** Makes the syncs of a process slow while it runs, by preloading peers/cloud/slow-sync.c. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const SOURCE = join(import.meta.dirname, '../peers/cloud/slow-sync.c');

export class SlowDisk {
  /** A command prefix. All processes that are started with it share this disk's delay. */
  readonly wrapper: readonly string[];
  private readonly controlPath: string;

  constructor(directory: string, name: string) {
    const library = join(directory, 'slow-sync.so');
    if (!existsSync(library))
      execFileSync('cc', ['-O2', '-shared', '-fPIC', '-o', library, SOURCE, '-ldl']);
    this.controlPath = join(directory, `${name}.control`);
    this.wrapper = ['env', `LD_PRELOAD=${library}`, `SLOW_SYNC_CONTROL=${this.controlPath}`];
    writeFileSync(this.controlPath, new Uint32Array(2));
  }

  /** Sets the minimum time of a sync. 0 turns the delay off. */
  setSyncMs(ms: number): void {
    // The processes have mapped the file, so it must be overwritten without being truncated.
    writeFileSync(this.controlPath, Uint32Array.of(ms * 1000), { flag: 'r+' });
  }

  /** The number of syncs that have been delayed so far. */
  delayedSyncs(): number {
    return new Uint32Array(new Uint8Array(readFileSync(this.controlPath)).buffer)[1]!;
  }
}
