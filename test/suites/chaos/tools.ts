/**
 * Detects which tools and privileges are available. Faults that cannot run are skipped, with the
 * reason.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export type Need =
  | 'root'
  | 'mount'
  | 'fsfreeze'
  | 'fallocate'
  | 'strace'
  | 'ip'
  | 'nsenter'
  | 'nft'
  | 'faketime';

const DIRECTORIES = (process.env['PATH'] ?? '').split(':').concat('/usr/sbin', '/sbin');
const LIBRARIES = '/usr/lib';
/** The programs and files that each capability requires. */
const PROGRAMS: Readonly<Record<Exclude<Need, 'root' | 'faketime'>, readonly string[]>> = {
  mount: ['mount', 'umount', 'mkfs.ext4', 'findmnt', 'unshare'],
  fsfreeze: ['fsfreeze'],
  fallocate: ['fallocate'],
  strace: ['strace'],
  ip: ['ip', 'unshare'],
  nsenter: ['nsenter'],
  nft: ['nft'],
};
const LOOP_DEVICES = '/dev/loop-control';

export class Tools {
  private readonly found: ReadonlyMap<Need, boolean>;

  private constructor(found: ReadonlyMap<Need, boolean>) {
    this.found = found;
  }

  static look(): Tools {
    const found = new Map<Need, boolean>();
    for (const [need, programs] of Object.entries(PROGRAMS)) {
      found.set(need as Need, programs.every(isProgram));
    }
    const isRoot = process.getuid?.() === 0;
    found.set('root', isRoot);
    found.set('faketime', faketimeLibrary() !== undefined);
    // Check that mounting really works, because in a container even root might lack the permission.
    const mayMount = existsSync(LOOP_DEVICES) && mayUnshare('--mount');
    if (isRoot && !mayMount) found.set('mount', false);
    if (isRoot && !mayUnshare('--net')) found.set('ip', false);
    return new Tools(found);
  }

  static of(needs: readonly Need[]): Tools {
    return new Tools(new Map(needs.map((need) => [need, true])));
  }

  has(need: Need): boolean {
    return this.found.get(need) === true;
  }

  /** Returns undefined if all requirements are met. */
  whyNot(needs: readonly Need[]): string | undefined {
    const missing = needs.filter((need) => !this.has(need));
    if (missing.includes('root')) return 'not root';
    return missing.length === 0 ? undefined : `no ${missing.join(', no ')} here`;
  }
}

/** The thread-safe library of the Debian package libfaketime. */
export function faketimeLibrary(): string | undefined {
  const places = existsSync(LIBRARIES) ? readdirSync(LIBRARIES) : [];
  return places
    .map((place) => join(LIBRARIES, place, 'faketime/libfaketimeMT.so.1'))
    .find((path) => existsSync(path));
}

function isProgram(name: string): boolean {
  return DIRECTORIES.some((directory) => existsSync(join(directory, name)));
}

function mayUnshare(what: '--mount' | '--net'): boolean {
  return spawnSync('unshare', [what, 'true']).status === 0;
}
