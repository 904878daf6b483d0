/**
 * Writes bytes to standard output with backpressure. It uses the thread pool, because
 * `process.stdout` blocks the whole process when it writes to a pipe. With a slow reader, the
 * process could then respond to neither Ctrl-C nor the broker's pings.
 */
import { write } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { promisify } from 'node:util';
import { withCommandName } from './command-name.ts';
import { oneLine } from './table.ts';

const writeSome = promisify(write);

/** The reader closed our output, as with `| head`. The command stops without reporting an error. */
export class OutputClosed extends Error {
  override readonly name = 'OutputClosed';
}

const STDOUT = 1;
let pendingWrites = 0;

/**
 * True if standard output is a terminal. Do not use `process.stdout.isTTY` for this. Merely
 * accessing `process.stdout` switches a pipe to non-blocking mode, which also affects other
 * processes that write to that pipe.
 */
export function isTerminal(): boolean {
  return isatty(STDOUT);
}

/**
 * True while a write is waiting for the reader. The process cannot exit cleanly until that write
 * returns.
 */
export function isOutputPending(): boolean {
  return pendingWrites > 0;
}

/**
 * Resolves once the operating system has accepted all bytes. The caller must not modify them until
 * then.
 */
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
    // A non-blocking pipe may accept only part of the data.
    return (await writeSome(STDOUT, bytes, at, bytes.length - at)).bytesWritten;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EPIPE') throw new OutputClosed('standard output was closed');
    if (code !== 'EAGAIN') throw error;
    // Another process made the shared pipe non-blocking, and it is full.
    await sleep(5);
    return 0;
  }
}

/**
 * Prints progress, notices and counts to stderr, so that they never mix with the data. A notice may
 * quote names that clients chose, so it is printed as one line without control characters.
 */
export function printNotice(line: string): void {
  printLines(oneLine(line));
}

/** Prints a table or an error to stderr. Its line breaks must be the command's own. */
export function printLines(text: string): void {
  try {
    process.stderr.write(`${withCommandName(text).split('\n').map(oneLine).join('\n')}\n`);
  } catch {
    // Ignore the error if stderr is closed. The command must keep writing its data to stdout.
  }
}
