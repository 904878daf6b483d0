/**
 * Checks which other users of this machine can read the data directory, which holds all records and
 * the users' credentials.
 */
import { mkdir, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { shellWord } from '../base/shell-quoting.ts';
import type { NodeDisk } from './node-disk.ts';

const FOR_OWNER = 0o700;
const READ_OR_ENTER_AS_OTHER = 0o005;
const ENTER_AS_OTHER = 0o001;

/**
 * Creates the directory with permissions that give only its owner access. An existing directory is
 * left unchanged, because an operator may have granted access to a Unix group for backups.
 */
export async function makeDataDirectory(disk: NodeDisk, path: string): Promise<void> {
  await disk.makeDirectory(dirname(path));
  await mkdir(path, FOR_OWNER).catch(() => disk.makeDirectory(path));
}

/**
 * Whether every user of the machine can access the directory's contents. False if that cannot be
 * determined.
 */
export async function isOpenToAll(path: string): Promise<boolean> {
  if (process.platform === 'win32') return false;
  try {
    if (!(await hasAny(path, READ_OR_ENTER_AS_OTHER))) return false;
    for (let at = resolve(path); dirname(at) !== at;) {
      at = dirname(at);
      if (!(await hasAny(at, ENTER_AS_OTHER))) return false;
    }
    return true;
  } catch {
    return false;
  }
}

async function hasAny(path: string, permissions: number): Promise<boolean> {
  return ((await stat(path)).mode & permissions) !== 0;
}

export const OPEN_TO_ALL = {
  consequence: 'every user of this machine can read its records',
  next: (path: string) => `chmod o-rwx ${shellWord(path)}`,
} as const;
