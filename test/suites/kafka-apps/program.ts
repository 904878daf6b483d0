/**
 * Runs an application as a child process, and writes its standard error to a log file. The child is
 * killed when the test process exits.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import { APPS_CLASS_PATH, APPS_PYTHON } from './install.ts';

const SMALL_JVM = [
  ...['-Xms64m', '-Xmx256m', '-XX:MaxMetaspaceSize=160m', '-XX:ReservedCodeCacheSize=64m'],
  ...['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xss512k'],
];
const LOG_SHOWN_CHARACTERS = 1500;

export class Program implements AsyncDisposable {
  private readonly child: ChildProcess;
  private readonly logPath: string;
  private readonly ended: Promise<void>;
  private readonly lines: Interface;

  /** The program inherits this process's environment variables, plus those in `env`. */
  constructor(
    [command, ...args]: readonly [string, ...string[]],
    logPath: string,
    env: Readonly<Record<string, string>> = {},
  ) {
    const log = openSync(logPath, 'a');
    this.logPath = logPath;
    this.child = spawn(command, args, {
      stdio: ['pipe', 'pipe', log],
      env: { ...process.env, ...env },
    });
    closeSync(log);
    this.child.stdin!.on('error', () => undefined);
    this.lines = createInterface({ input: this.child.stdout! });
    const kill = (): void => void this.child.kill('SIGKILL');
    process.on('exit', kill);
    this.ended = new Promise((resolve) => {
      this.child.once('close', () => {
        process.off('exit', kill);
        resolve();
      });
    });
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
    const answer = new Promise<string>((resolve) => this.lines.once('line', resolve));
    this.child.stdin!.write(`${line}\n`);
    const ended = this.ended.then(() => {
      throw new Error(`the program has exited: ${this.lastWords}`);
    });
    return Promise.race([answer, ended]);
  }

  /** Calls `take` with each line of the program's output. */
  onLine(take: (line: string) => void): void {
    this.lines.on('line', take);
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

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    if (this.isRunning) await this.ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }
}

/**
 * Returns the JVM options. `classPath` is the path of a text file to which Maven wrote the class
 * path.
 */
export function javaOptions(classPath = APPS_CLASS_PATH): string[] {
  return [...SMALL_JVM, '-cp', readFileSync(classPath, 'utf8')];
}

export class JavaProcess extends Program {
  constructor(args: readonly string[], logPath: string) {
    super(['java', ...javaOptions(), ...args], logPath);
  }
}

export class PythonProcess extends Program {
  constructor(args: readonly string[], logPath: string, env: Readonly<Record<string, string>>) {
    super([APPS_PYTHON, '-B', ...args], logPath, env);
  }
}
