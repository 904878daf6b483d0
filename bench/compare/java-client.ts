/**
 * Runs the Java benchmark client (bench/peers/kafka/BenchClient.java) in a child process, and sends
 * it one command at a time. The same client generates the load for Kafka and for Flotilla.
 */
import { execFile, spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { CliError } from '../../src/cli/cli-error.ts';
import { kafkaClassPath } from '../peers/install.ts';
import type { ClientOptions, Figures } from './rows.ts';

const SOURCES = fileURLToPath(new URL('../peers/kafka/', import.meta.url));
const JVM_OPTIONS = ['-Xms2G', '-Xmx2G', '-XX:+UseParallelGC'];
/**
 * A command times out this long after its measurement should have ended. The value is longer than
 * the Kafka client's own timeouts, so that those fire first and give a more useful error.
 */
const TIMEOUT_MS = 180_000;

/** The command that runs one of the classes that `JavaClient.start` compiled into `directory`. */
export function javaCommand(directory: string, jvmOptions: readonly string[]): string[] {
  return ['java', ...jvmOptions, '-cp', `${join(directory, 'classes')}:${kafkaClassPath()}`];
}

export class JavaClient implements Disposable {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: AsyncIterator<string, undefined>;
  private lastError = '';

  private constructor(child: ChildProcessWithoutNullStreams) {
    this.child = child;
    this.lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    createInterface({ input: child.stderr }).on('line', (line) => {
      if (!/^(?:SLF4J|\s)/.test(line)) this.lastError = line;
    });
    // Ignore write errors. They mean that the Java process has exited, and `send` reports that
    // itself.
    child.stdin.on('error', () => undefined);
  }

  static async start(directory: string, wrapper: readonly string[]): Promise<JavaClient> {
    const classes = join(directory, 'classes');
    const sources = readdirSync(SOURCES)
      .filter((name) => name.endsWith('.java'))
      .map((name) => SOURCES + name);
    const classPath = ['-cp', `${classes}:${kafkaClassPath()}`];
    await promisify(execFile)('javac', ['-proc:none', '-d', classes, ...classPath, ...sources]);
    const [program, ...args] = [...wrapper, ...javaCommand(directory, JVM_OPTIONS), 'BenchClient'];
    return new JavaClient(spawn(program, args));
  }

  get pid(): number {
    return this.child.pid!;
  }

  /** Calls `onWindowEdge` when the measurement window opens, and again when it closes. */
  async send(
    command: string,
    options: ClientOptions,
    onWindowEdge?: () => Promise<void>,
  ): Promise<Figures> {
    const words = Object.entries(options).map(([key, value]) => `${key}=${value}`);
    this.child.stdin.write(`${[command, ...words].join(' ')}\n`);
    const timeoutMs = TIMEOUT_MS + Number(options['measureMs'] ?? 0);
    const timer = setTimeout(() => {
      this.lastError = `The command "${command}" timed out.`;
      this.child.kill('SIGKILL');
    }, timeoutMs);
    // The response must be read even if a callback fails, or the next command would receive it.
    const errors: unknown[] = [];
    try {
      for (;;) {
        const { value: line } = await this.lines.next();
        if (line === undefined) throw this.exitError();
        if (line.startsWith('ok ') && errors.length > 0) throw errors[0];
        if (line.startsWith('ok ')) return JSON.parse(line.slice('ok '.length)) as Figures;
        if (line.startsWith('error ')) throw new CliError(line.slice('error '.length));
        if (line === 'start' || line === 'end')
          await onWindowEdge?.().catch((error) => errors.push(error));
      }
    } finally {
      clearTimeout(timer);
    }
  }

  assertRunning(): void {
    if (this.child.stdout.readableEnded) throw this.exitError();
  }

  [Symbol.dispose](): void {
    this.child.kill('SIGKILL');
  }

  private exitError(): CliError {
    return new CliError(`The Java client exited. ${this.lastError}`);
  }
}
