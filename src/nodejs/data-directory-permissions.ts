/**
 * Keeps other users of this machine out of the data directory, which holds all records and the
 * users' credentials.
 */
import { chmod, lstat, mkdir, readdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { NodeDisk } from './node-disk.ts';

const FOR_OWNER = 0o700;
const FOR_OTHERS = 0o007;

/**
 * Creates the directory with permissions that give only its owner access. An existing directory is
 * left unchanged, because an operator may have granted access to a Unix group for backups.
 */
export async function makeDataDirectory(disk: NodeDisk, path: string): Promise<void> {
  await disk.makeDirectory(dirname(path));
  await mkdir(path, FOR_OWNER).catch(() => disk.makeDirectory(path));
}

/**
 * Removes the access of all but the owner and the group. The root of a volume may belong to another
 * user, so that its mode cannot be changed. The broker's own entries in it are closed anyway.
 */
export async function closeToOthers(directory: string): Promise<void> {
  if (process.platform === 'win32') return;
  const root = await realpath(directory);
  for (const name of ['.', ...(await readdir(root))]) {
    await close(join(root, name)).catch(() => undefined);
  }
}

async function close(path: string): Promise<void> {
  const found = await lstat(path);
  if (found.isSymbolicLink() || (found.mode & FOR_OTHERS) === 0) return;
  await chmod(path, found.mode & 0o7777 & ~FOR_OTHERS);
}
