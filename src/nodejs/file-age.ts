/**
 * Decides whether a lock file is stale, which means that it has not been touched for a given time.
 *
 * The wall clock can jump, so it is not trusted alone. If the file was touched on this machine, the
 * machine's uptime must also show that enough time has passed.
 */
import { open, utimes } from 'node:fs/promises';

/**
 * The time at which a file's timestamps were last updated, according to three different clocks. All
 * values are in milliseconds.
 */
export interface Touch {
  /** When the file was last touched, according to the clock of the process that touched it. */
  readonly mtimeMs: number;
  /**
   * When the file was last touched, according to the clock of the file system, which no process can
   * set.
   */
  readonly ctimeMs: number;
  /**
   * The machine's uptime when the file was last touched. `touch` stores the uptime in the file's
   * access time. Before the first touch, this field still holds the file's creation time, which is
   * much larger than any uptime.
   */
  readonly atimeMs: number;
}

export async function touch(path: string): Promise<void> {
  await utimes(path, Number(process.hrtime.bigint()) / 1e9, new Date());
}

/**
 * Returns undefined if the file is gone. It opens the file, because network file systems only
 * refresh their cached attributes on open.
 */
export async function lastTouch(path: string): Promise<Touch | undefined> {
  try {
    const handle = await open(path);
    try {
      return await handle.stat();
    } finally {
      await handle.close();
    }
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

/**
 * True if the touch `one` happened at least `ms` before the touch `other`, according to the wall
 * clock. If both touches were on the same machine, the uptime must confirm that.
 */
export function isLongBefore(
  one: Touch,
  other: Touch,
  { ms, isSameMachine }: { readonly ms: number; readonly isSameMachine: boolean },
): boolean {
  const passedMs = Math.min(other.mtimeMs, other.ctimeMs) - Math.max(one.mtimeMs, one.ctimeMs);
  return passedMs >= ms && (!isSameMachine || other.atimeMs - one.atimeMs >= ms);
}

export function isGone(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' || code === 'ESTALE';
}
