/** A server process with a log file. It is killed when this process exits. */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { CliError } from '../../src/cli/cli-error.ts';

const STOP_MS_MAX = 10_000;

const alive = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of alive) child.kill('SIGKILL');
});

export class ServerProcess {
  readonly name: string;
  private readonly child: ChildProcess;
  private readonly logPath: string;
  private readonly ended: Promise<void>;
  private isOver = false;
  private isWanted = true;

  constructor(name: string, command: readonly string[], logPath: string) {
    this.name = name;
    this.logPath = logPath;
    const log = openSync(logPath, 'a');
    const [program, ...args] = command;
    this.child = spawn(program!, args, { stdio: ['ignore', log, log] });
    closeSync(log);
    alive.add(this.child);
    this.ended = new Promise((resolve) => {
      this.child.once('error', () => resolve());
      this.child.once('exit', () => resolve());
    });
    void this.ended.then(() => {
      this.isOver = true;
      alive.delete(this.child);
    });
  }

  /** Returns the process id, or an empty list once the process has exited. */
  pids(): number[] {
    return this.isOver || this.child.pid === undefined ? [] : [this.child.pid];
  }

  assertRuns(): void {
    if (!this.isOver || !this.isWanted) return;
    const last = readFileSync(this.logPath, 'utf8').trimEnd().split('\n').at(-1);
    throw new CliError(`${this.name} exited. Its log ends with: ${last}`);
  }

  async kill9(): Promise<void> {
    this.isWanted = false;
    this.child.kill('SIGKILL');
    await this.ended;
  }

  async stop(): Promise<void> {
    this.isWanted = false;
    this.child.kill('SIGTERM');
    const force = setTimeout(() => this.child.kill('SIGKILL'), STOP_MS_MAX);
    await this.ended;
    clearTimeout(force);
  }
}
