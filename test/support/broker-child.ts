/**
 * A broker process that a test starts. The broker cannot outlive the test process, for two reasons.
 * The test process kills it on exit, and the broker also stops by itself when its standard input
 * closes.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

export interface BrokerChildOptions {
  /** The path of the built CLI's entry point, main.js. */
  readonly command: string;
  readonly configPath: string;
  /** The file that the broker's output is appended to. */
  readonly logPath: string;
  /**
   * Extra environment variables for the broker, on top of those that it inherits from the test
   * process.
   */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /**
   * A command prefix for starting the broker. The command must replace itself with the broker
   * process (exec).
   */
  readonly wrapper?: readonly string[] | undefined;
  /** Replaces the default arguments, `broker start`. */
  readonly args?: readonly string[];
}

const alive = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of alive) child.kill('SIGKILL');
});

export class BrokerChild {
  /** Resolves with the cause of the exit, such as `SIGKILL` or `exit code 1`. */
  readonly ended: Promise<string>;
  private readonly child: ChildProcess;

  constructor(options: BrokerChildOptions) {
    const { command, configPath, logPath, env = {}, wrapper = [] } = options;
    const { args: given = ['broker', 'start', '--stop-with-stdin'] } = options;
    const log = openSync(logPath, 'a');
    const broker = [command, ...given, '--config', configPath];
    const [program, ...args] = [...wrapper, process.execPath, ...broker];
    const stdio = ['pipe', log, log] as ('pipe' | number)[];
    this.child = spawn(program!, args, {
      stdio,
      env: { ...process.env, AWS_EC2_METADATA_DISABLED: 'true', ...env },
    });
    closeSync(log);
    alive.add(this.child);
    // The pipe breaks when the child dies, which is not an error here.
    this.child.stdin?.on('error', () => undefined);
    this.ended = new Promise<string>((resolve) => {
      this.child.once('error', (error) => resolve(error.message));
      this.child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
    });
    void this.ended.then(() => alive.delete(this.child));
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }
}
