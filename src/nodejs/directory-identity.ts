/**
 * Node has no `openat`, so a broker reaches its files by path. After a mount, a move or a changed
 * symbolic link, the same path leads to another directory, which may hold another broker's data.
 */
import { statSync } from 'node:fs';

/** Returns a function that is true once `path` leads to another directory than now, or to none. */
export function watchIdentity(path: string): () => boolean {
  const first = identityOf(path);
  return () => first !== undefined && (identityOf(path) ?? first) !== first;
}

/** False after an I/O error, which says nothing about the file. */
export function isMissing(path: string): boolean {
  return identityOf(path) === 'none';
}

/** Undefined after an I/O error, which the caller's own operation will report. */
function identityOf(path: string): string | undefined {
  try {
    // Synchronous, because a call in the thread pool could be seconds old when it returns.
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}/${ino}`;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' || code === 'ENOTDIR' ? 'none' : undefined;
  }
}

/** A sentence without the final period. */
export function replacedReason(path: string): string {
  return `${path} is no longer the directory that this process locked: a volume was mounted or unmounted there, or it was moved or deleted. What this process wrote is in the earlier directory, which a mount may now hide. Check that ${path} has the right data, and start the broker again`;
}

/** A sentence without the final period. */
export function emptiedReason(marker: string): string {
  return `${marker} is gone: files were taken out of the data directory while this broker ran. If they were only moved, put them back, and start the broker again. Otherwise, treat this as a lost disk`;
}
