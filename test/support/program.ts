/** A child process with a log file. It is killed when this process exits. */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { createInterface, type Interface } from 'node:readline';

const LOG_SHOWN_CHARACTERS = 1500;

interface ProgramOptions {
  /** Added to the environment of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** Otherwise only stderr goes to the log, and `ask` and `onLine` read stdout. */
  readonly logsStdout?: boolean;
}

const alive = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of alive) child.kill('SIGKILL');
});

export class Program implements AsyncDisposable {
  /** Resolves with the cause of the exit, such as `SIGKILL` or `exit code 1`. */
  readonly ended: Promise<string>;
  protected readonly child: ChildProcess;
  private readonly logPath: string;
  private readonly lines: Interface | null;

  constructor(
    [command, ...args]: readonly string[],
    logPath: string,
    options: ProgramOptions = {},
  ) {
    const log = openSync(logPath, 'a');
    this.logPath = logPath;
    this.child = spawn(command!, args, {
      stdio: ['pipe', options.logsStdout ? log : 'pipe', log],
      env: { ...process.env, ...options.env },
    });
    closeSync(log);
    alive.add(this.child);
    // The pipe breaks when the child dies, which is not an error here.
    this.child.stdin!.on('error', () => undefined);
    this.lines = this.child.stdout && createInterface({ input: this.child.stdout });
    this.ended = new Promise((resolve) => {
      this.child.once('error', (error) => resolve(error.message));
      this.child.once('close', (code, signal) => resolve(signal ?? `exit code ${code}`));
    });
    void this.ended.then(() => alive.delete(this.child));
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** The last part of the program's log file. */
  get lastWords(): string {
    return readFileSync(this.logPath, 'utf8').slice(-LOG_SHOWN_CHARACTERS);
  }

  /**
   * Writes `line` to the program's stdin, and resolves with the next line that the program prints.
   */
  async ask(line: string): Promise<string> {
    const answer = new Promise<string>((resolve) => this.lines!.once('line', resolve));
    this.child.stdin!.write(`${line}\n`);
    const ended = this.ended.then(() => {
      throw new Error(`the program has exited: ${this.lastWords}`);
    });
    return Promise.race([answer, ended]);
  }

  /** Calls `take` with each line of the program's output. */
  onLine(take: (line: string) => void): void {
    this.lines!.on('line', take);
  }

  /** Closes the program's stdin, and waits for the program to exit. */
  async finish(): Promise<void> {
    this.child.stdin!.end();
    await this.ended;
  }

  /** Sends SIGINT, as Ctrl-C does, and waits for the program to exit. */
  async interrupt(): Promise<void> {
    this.child.kill('SIGINT');
    await this.ended;
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Sends SIGTERM, and SIGKILL if the program has not exited after `graceMs`. */
  async stop(graceMs = 10_000): Promise<void> {
    this.child.kill('SIGTERM');
    const force = setTimeout(() => this.child.kill('SIGKILL'), graceMs);
    await this.ended;
    clearTimeout(force);
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    if (this.isRunning) await this.ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }
}
