/** One start as root leaves files behind that the broker's own user cannot change. */
import { accessSync, constants, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../base/shell-quoting.ts';

/** A run replaces some of these, so they show who has run the broker. */
const FILES = ['meta.properties', 'clock', 'starts', 'hard-state'];

/** Describes a file of another user that would make a start fail, with the next step. */
export function foreignFileIn(directory: string): string | undefined {
  const uid = process.getuid?.();
  if (uid === undefined) return undefined;
  for (const name of [...FILES, 'lock']) {
    const path = join(directory, name);
    const owner: number = ownerOf(path) ?? uid;
    if (owner === uid || mayAccess(path, name === 'lock' ? constants.W_OK : constants.R_OK))
      continue;
    return `${path} belongs to user ${owner}, and user ${uid} cannot use it; run the broker as its usual user. If that is user ${uid}, run "chown -RH ${uid} ${shellWord(directory)}" as root.`;
  }
  return undefined;
}

/** Says why root must not use the directory. This process must hold its lock. */
export function refusalForRoot(directory: string): string | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const owners = FILES.flatMap((name) => ownerOf(join(directory, name)) ?? []);
  const [owner] = owners;
  if (owner === undefined || owners.includes(0)) return undefined;
  // Some file systems, such as NFS with root_squash, show root's own files as another user's.
  const lock = join(directory, 'lock');
  if (readdirSync(lock).every((name) => ownerOf(join(lock, name)) === owner)) return undefined;
  return `${directory} belongs to user ${owner}, who could not use the files that root writes; run this as that user, with "sudo -u '#${owner}'". To run the broker as root from now on, run "chown -RH 0 ${shellWord(directory)}" first.`;
}

function ownerOf(path: string): number | undefined {
  try {
    return statSync(path).uid;
  } catch {
    return undefined;
  }
}

function mayAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
