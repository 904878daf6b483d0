/**
 * Simulates power failures with a real file system, which is stored in an image file and mounted
 * through a loop device. This requires root.
 *
 * Unsynced writes stay in the page cache of the mounted file system. So a copy of the image file
 * contains what the disk would hold after a power failure.
 *
 * The kernel can write to the image in the background, which would make the copy inconsistent. If
 * that happens, `copy` tries again.
 */
import { removeSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

const IMAGE_BYTES = 1 << 30;
const COPIES_MAX = 20;
/**
 * The indexes of two fields in /sys/block/DEVICE/stat: the total number of sectors written, and the
 * number of I/O requests in flight.
 */
const SECTORS_WRITTEN = 6;
const IN_FLIGHT = 8;

export interface LoopDiskOptions {
  /**
   * Where to create the directory for the disk image and its mount point. Defaults to the system's
   * temporary directory.
   */
  readonly root?: string;
  readonly bytes?: number;
}

export class LoopDisk implements Disposable {
  readonly mountPoint: string;
  private readonly directory: string;
  private readonly image: string;
  private readonly crashed: string;
  private readonly canary: string;
  private isMounted = false;

  constructor({ root = tmpdir(), bytes = IMAGE_BYTES }: LoopDiskOptions = {}) {
    this.directory = mkdtempSync(join(root, 'flotilla-disk-'));
    this.image = join(this.directory, 'disk.img');
    this.crashed = join(this.directory, 'crash.img');
    this.mountPoint = join(this.directory, 'mount');
    this.canary = join(this.mountPoint, 'not-synced');
    mkdirSync(this.mountPoint);
    run('truncate', '-s', String(bytes), this.image);
    // Lazy initialization would keep the kernel writing to the disk for minutes.
    run('mkfs.ext4', '-q', '-F', '-E', 'lazy_itable_init=0,lazy_journal_init=0', this.image);
    this.mount();
  }

  /**
   * Writes an unsynced file. If the simulated power failure does not lose it, the test proves
   * nothing.
   */
  writeCanary(): void {
    rmSync(this.canary, { force: true });
    writeFileSync(this.canary, 'x'.repeat(4096));
  }

  get hasCanary(): boolean {
    return existsSync(this.canary) && statSync(this.canary).size > 0;
  }

  /** Copies the disk's current content, without the page cache of its file system. */
  copy(): void {
    for (let copies = 0; copies < COPIES_MAX; copies += 1) {
      const before = this.written();
      run('cp', '--sparse=always', this.image, this.crashed);
      if (before !== undefined && before === this.written()) return;
    }
    throw new Error(`${this.image} was written to during each of ${COPIES_MAX} copies.`);
  }

  /** Replaces the disk with the image made by `copy`. No file on it may be open. */
  useCopy(): void {
    this.unmount();
    run('mv', this.crashed, this.image);
    this.mount();
  }

  [Symbol.dispose](): void {
    if (this.isMounted) this.unmount();
    removeSync(this.directory);
  }

  private mount(): void {
    run('mount', '-o', 'loop', this.image, this.mountPoint);
    this.isMounted = true;
  }

  private unmount(): void {
    run('umount', this.mountPoint);
    this.isMounted = false;
  }

  /** The sectors written so far, or undefined while a write is in flight. */
  private written(): number | undefined {
    const device = execFileSync('findmnt', ['-no', 'SOURCE', this.mountPoint], {
      encoding: 'utf8',
    });
    const stat = readFileSync(`/sys/block/${basename(device.trim())}/stat`, 'utf8');
    const fields = stat.trim().split(/\s+/).map(Number);
    return fields[IN_FLIGHT] === 0 ? fields[SECTORS_WRITTEN] : undefined;
  }
}

function run(command: string, ...args: string[]): void {
  execFileSync(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
}
