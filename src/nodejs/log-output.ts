/**
 * Where log lines go. A slow reader does not stop the event loop: a pipe is given what it has room for, and everything else
 * is written in the background. A log that cannot be written, as on a full disk or into a pipe that nobody reads, never keeps
 * the process alive: what is left at exit has a short time.
 */
import { constants, fstatSync, openSync, write, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { endBySignal } from './end-by-signal.ts';

/** Lines beyond this many waiting characters are dropped. */
const WAITING_MAX = 8 * 1024 * 1024;
const FULL_PIPE_MS = 5;
const LAST_LINES_MS_MAX = 1000;

const writeSome = promisify(write);
const NOTHING = new Uint8Array();

export class LogOutput {
  private readonly fd: number;
  /** A write to it returns at once and says what it took, so that nothing is in doubt at exit. */
  private readonly isPipe: boolean;
  private lines: string[] = [];
  private waiting = 0;
  private isWriting = false;
  private rest: Uint8Array = NOTHING;
  /** Undefined unless the system has a write. */
  private handedOverMs: number | undefined;

  /** A file descriptor or a path. */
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

  /** For the end of the process: writes what it can, and returns soon. */
  finish(exitCode: number): void {
    const giveUpMs = performance.now() + LAST_LINES_MS_MAX;
    // It is not known how much of this the system has taken, but the process ends only with it.
    if (this.handedOverMs !== undefined) {
      // Supervisors such as systemd treat SIGTERM as a clean stop, and would not restart a broker that has crashed.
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
    // What else is logged in this turn goes into the same write.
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

  /** False when a pipe is full. */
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

/** One listener for all of them: Node warns of more than ten. */
function finishAtExit(output: LogOutput): void {
  if (outputs.size === 0) {
    process.on('exit', (exitCode) => {
      for (const one of outputs) one.finish(exitCode);
    });
  }
  outputs.add(output);
}

/**
 * Opens the pipe behind a descriptor once more, to write to it without ever waiting in the system. To change the descriptor
 * itself would change it for other processes, too. Undefined for anything else, and where the system cannot do it.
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
