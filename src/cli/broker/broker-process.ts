/**
 * Runs one broker as a child process. The child stops when its standard input closes, so it never
 * outlives this process. It has its own process group, so Ctrl-C reaches only this process. It
 * sends READY over Node's IPC channel once it is serving (commands/broker.ts).
 *
 *   stopped -> running -> (stopped by us | exited on its own) -> running ...
 */
import { ensureDirSync } from 'fs-extra/esm';
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { READY, type BrokerMessage } from './parent-ipc-messages.ts';
import { mainPath } from '../entry-point-path.ts';

type LineHandler = (line: string) => void;

export interface BrokerProcessOptions {
  /** The options of `broker start`. */
  readonly args: readonly string[];
  readonly output:
    | { readonly logPath: string }
    | { readonly stdout: 'inherit' | LineHandler; readonly stderr: LineHandler };
  /** How long a graceful stop may take before the process is killed. */
  readonly stopMsMax: number;
  readonly onMessage?: (message: BrokerMessage) => void;
  readonly onDied: (how: Death) => void;
}

export interface Death {
  readonly pid: number;
  /** How the process ended, such as `was killed by SIGKILL` or `ended with exit code 1`. */
  readonly how: string;
  readonly hasServed: boolean;
  /** The broker's final error message, if it logged one. */
  readonly sentence: string | undefined;
}

/**
 * If the broker's log file is larger than this when the broker starts, it is rotated to
 * `broker.log.1`.
 */
const LOG_BYTES_MAX = 16 << 20;

export class BrokerProcess {
  private readonly options: BrokerProcessOptions;
  private child: ChildProcess | undefined;
  private exited: Promise<void> = Promise.resolve();
  private isStopping = false;

  constructor(options: BrokerProcessOptions) {
    this.options = options;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  get isRunning(): boolean {
    return this.child !== undefined;
  }

  /** Resolves with true once the broker is serving, or with false if it exits before that. */
  start(): Promise<boolean> {
    const { args, output, onMessage } = this.options;
    const log = 'logPath' in output ? openLog(output.logPath) : undefined;
    const stdout = 'stdout' in output && output.stdout === 'inherit' ? 'inherit' : 'pipe';
    const child = spawn(
      process.execPath,
      [...process.execArgv, mainPath(), 'broker', 'start', ...args, '--stop-with-stdin'],
      { stdio: ['pipe', log?.fd ?? stdout, log?.fd ?? 'pipe', 'ipc'], detached: true },
    );
    if (log !== undefined) closeSync(log.fd);
    if ('stdout' in output) {
      if (output.stdout !== 'inherit') readLines(child.stdout, output.stdout);
      readLines(child.stderr, output.stderr);
    }
    this.child = child;
    this.isStopping = false;
    let hasServed = false;
    this.exited = new Promise((resolve) => {
      const ended = (how: string) => {
        // Node reports a failed spawn twice. Ignore the second report.
        if (this.child !== child) return;
        this.child = undefined;
        resolve();
        if (this.isStopping) return;
        const sentence = log === undefined ? undefined : lastErrorMessage(log.path, log.size);
        this.options.onDied({ pid: child.pid ?? 0, how, hasServed, sentence });
      };
      child.once('error', (error) => ended(`could not be started (${error.message})`));
      // Unlike 'exit', 'close' fires after the child's last output and last message.
      child.once('close', (code, signal) =>
        ended(signal === null ? `ended with exit code ${code}` : `was killed by ${signal}`),
      );
    });
    // The pipe breaks when the child exits, which is not an error in this process.
    child.stdin?.on('error', () => undefined);
    return new Promise((resolve) => {
      child.on('message', (message: BrokerMessage) => {
        onMessage?.(message);
        if (message !== READY) return;
        hasServed = true;
        resolve(true);
      });
      void this.exited.then(() => resolve(false));
    });
  }

  /** Stops the broker gracefully, and kills it after a timeout. */
  async stop(): Promise<void> {
    if (this.child === undefined) return;
    this.isStopping = true;
    // The broker stops gracefully when its stdin closes. Do not send a signal instead: systemd may
    // already have signaled every process of the service, and a second signal would terminate the
    // broker immediately.
    this.child.stdin?.destroy();
    const force = setTimeout(() => this.kill(), this.options.stopMsMax);
    await this.exited;
    clearTimeout(force);
  }

  kill(): void {
    this.isStopping = true;
    this.child?.kill('SIGKILL');
  }
}

function readLines(input: Readable | null, handle: LineHandler): void {
  if (input) createInterface({ input, crlfDelay: Infinity }).on('line', handle);
}

function openLog(path: string): { path: string; fd: number; size: number } {
  ensureDirSync(dirname(path));
  const size = sizeOf(path);
  if (size <= LOG_BYTES_MAX) return { path, fd: openSync(path, 'a'), size };
  renameSync(path, `${path}.1`);
  return { path, fd: openSync(path, 'a'), size: 0 };
}

function sizeOf(path: string): number {
  try {
    return statSync(path).size;
  } catch {
    return 0;
  }
}

/** The last `Error: ...` line that the broker logged since it was started (see render-error.ts). */
function lastErrorMessage(logPath: string, from: number): string | undefined {
  try {
    const lines = readFileSync(logPath).subarray(from).toString('utf8').split('\n');
    return lines.findLast((line) => line.startsWith('Error: '))?.slice('Error: '.length);
  } catch {
    return undefined;
  }
}
