/**
 * Writes log lines without letting a slow reader block the event loop. Writes to a pipe are
 * non-blocking, and writes to other destinations run in the background.
 *
 * At exit, the remaining lines get only a short time to be written. So a full disk, or a pipe that
 * nobody reads, cannot keep the process alive.
 */
import { constants, fstatSync, openSync, write, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { endBySignal } from './exit-by-signal.ts';

/** The maximum number of characters buffered for writing. Further lines are dropped. */
const WAITING_MAX = 8 * 1024 * 1024;
const FULL_PIPE_MS = 5;
const LAST_LINES_MS_MAX = 1000;

const writeSome = promisify(write);
const NOTHING = new Uint8Array();

export class LogOutput {
  private readonly fd: number;
  /**
   * True if the output is a pipe. A pipe is written to synchronously, in non-blocking mode, so it
   * never has a background write that could delay the process's exit.
   */
  private readonly isPipe: boolean;
  private lines: string[] = [];
  private waiting = 0;
  private isWriting = false;
  private rest: Uint8Array = NOTHING;
  /** When the pending background write started, or undefined if there is none. */
  private handedOverMs: number | undefined;

  /** `to` is a file descriptor or a path. */
  constructor(to: number | string) {
    const pipe = typeof to === 'string' ? undefined : withoutBlocking(to);
    this.isPipe = pipe !== undefined;
    this.fd = pipe ?? (typeof to === 'string' ? openSync(to, 'a') : to);
    finishAtExit(this);
  }

  write(line: string): void {
    if (this.waiting + line.length > WAITING_MAX) return;
    this.waiting += line.length;
    this.lines.push(line);
    if (!this.isWriting) void this.writeAll();
  }

  /**
   * Called when the process exits. Writes the remaining lines synchronously, and gives up after
   * `LAST_LINES_MS_MAX`.
   */
  finish(exitCode: number): void {
    const giveUpMs = performance.now() + LAST_LINES_MS_MAX;
    // Handle a background write that is still in progress. Node cannot exit until that write ends,
    // so if it appears to be stuck, kill the process with a signal.
    //
    // Otherwise, discard the bytes that were passed to that write (`rest`), because writing them
    // again could duplicate output. Only the lines that are still queued are written below.
    if (this.handedOverMs !== undefined) {
      // Use SIGKILL after a crash, because supervisors such as systemd treat SIGTERM as a clean
      // stop and would not restart the broker.
      const signal = exitCode === 0 ? 'SIGTERM' : 'SIGKILL';
      if (performance.now() - this.handedOverMs > LAST_LINES_MS_MAX) endBySignal(signal);
      this.rest = NOTHING;
    }
    do {
      while (this.rest.length > 0) {
        if (performance.now() > giveUpMs) return;
        if (!this.writeNow()) pause(FULL_PIPE_MS);
      }
    } while (this.takeLines());
  }

  private async writeAll(): Promise<void> {
    this.isWriting = true;
    // Yield first, so that lines that are logged right after this one go into the same write.
    await Promise.resolve();
    while (this.takeLines()) {
      while (this.rest.length > 0) {
        if (!this.isPipe) await this.writeRest();
        else if (!this.writeNow()) await sleep(FULL_PIPE_MS, undefined, { ref: false });
      }
    }
    this.isWriting = false;
  }

  private takeLines(): boolean {
    this.rest = Buffer.from(this.lines.join(''));
    this.lines = [];
    this.waiting = 0;
    return this.rest.length > 0;
  }

  private async writeRest(): Promise<void> {
    this.handedOverMs = performance.now();
    const written = await writeSome(this.fd, this.rest).catch((error: unknown) => ({ error }));
    this.handedOverMs = undefined;
    if ('bytesWritten' in written) this.rest = this.rest.subarray(written.bytesWritten);
    else if (!isFullPipe(written.error)) this.rest = NOTHING;
    else await sleep(FULL_PIPE_MS, undefined, { ref: false });
  }

  /**
   * Writes as much of the pending output as possible, synchronously. Returns false if the pipe is
   * full.
   */
  private writeNow(): boolean {
    try {
      this.rest = this.rest.subarray(writeSync(this.fd, this.rest));
    } catch (error) {
      if (isFullPipe(error)) return false;
      this.rest = NOTHING;
    }
    return true;
  }
}

const outputs = new Set<LogOutput>();

/** Uses one exit listener for all outputs, because Node warns about more than ten. */
function finishAtExit(output: LogOutput): void {
  if (outputs.size === 0) {
    process.on('exit', (exitCode) => {
      for (const one of outputs) one.finish(exitCode);
    });
  }
  outputs.add(output);
}

/**
 * Reopens the pipe behind a descriptor in non-blocking mode. Changing the mode of the descriptor
 * itself would also affect other processes. Returns undefined if it is not a pipe or the system
 * does not support this.
 */
function withoutBlocking(fd: number): number | undefined {
  try {
    if (!fstatSync(fd).isFIFO()) return undefined;
    return openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK);
  } catch {
    return undefined;
  }
}

function isFullPipe(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'EAGAIN';
}

function pause(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
