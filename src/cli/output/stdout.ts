/**
 * Standard output as bytes, with back-pressure. It writes through the thread pool instead of
 * `process.stdout`, whose writes to a pipe block the whole process: with a slow reader behind the pipe
 * neither Ctrl-C nor the broker's pings would be answered.
 */
import { write } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { promisify } from 'node:util';

const writeSome = promisify(write);

/** The reader of our output is gone, as with `| head`. That is a reason to stop and not an error. */
export class OutputClosed extends Error {
  override readonly name = 'OutputClosed';
}

const STDOUT = 1;
let pendingWrites = 0;

/** To look at `process.stdout` would make a pipe one that does not block, also for others that write to it. */
export function isTerminal(): boolean {
  return isatty(STDOUT);
}

/** True while a write waits for a reader. The process cannot exit in an orderly way before it returns. */
export function isOutputPending(): boolean {
  return pendingWrites > 0;
}

/** Resolves when all bytes are with the system; they must not change until then. */
export async function writeOutput(data: Uint8Array | string): Promise<void> {
  const bytes = typeof data === 'string' ? new TextEncoder().encode(data) : data;
  pendingWrites += 1;
  try {
    for (let at = 0; at < bytes.length;) at += await writeFrom(bytes, at);
  } finally {
    pendingWrites -= 1;
  }
}

async function writeFrom(bytes: Uint8Array, at: number): Promise<number> {
  try {
    // A pipe that does not block takes a part.
    return (await writeSome(STDOUT, bytes, at, bytes.length - at)).bytesWritten;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EPIPE') throw new OutputClosed('the reader of the output has gone');
    if (code !== 'EAGAIN') throw error;
    // Another process made the shared pipe non-blocking, and it is full.
    await sleep(5);
    return 0;
  }
}

/** For progress, notices and counts, which never mix with the data. */
export function tell(line: string): void {
  try {
    process.stderr.write(`${line}\n`);
  } catch {
    // Nobody listens any more; the data matters more than the notice.
  }
}
