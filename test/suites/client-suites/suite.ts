/** Runs the test suite of a third-party Kafka client. Each test runs as a separate process. */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { Unsupported } from '../interop/client.ts';
import type { Step } from '../interop/install.ts';
import { unusedException } from '../skips.ts';
import type { ClusterOptions, ClusterProcesses } from '../../support/cluster-processes.ts';

export interface SuiteTest {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  readonly cwd?: string;
  readonly env: Readonly<Record<string, string>>;
  /**
   * Set if the test is expected to fail because Flotilla deliberately behaves differently. The test
   * then counts as skipped, provided that its first failure message contains the text in `line`.
   * If it passes, the exception is out of date, which fails the run.
   */
  readonly known?: { readonly line: string; readonly why: string } | undefined;
  /** It runs only if `--tests` names it. */
  readonly isOnRequest?: boolean;
}

export interface Suite {
  /** The path of the test executable, which the installation `steps` build. */
  readonly program: string;
  readonly steps: readonly Step[];
  /** The broker settings that the suite requires. */
  readonly settings: NonNullable<ClusterOptions['settings']>;
  readonly atOnce: number;
  tests(cluster: ClusterProcesses): readonly SuiteTest[];
  /**
   * Reads a test program's output and returns a summary of what passed. Throws if no test ran,
   * because the program exits with code 0 in that case too.
   */
  judge(output: string): string;
  /** Matches the lines that say why a test has failed. */
  readonly failure: RegExp;
}

/**
 * The timeout for one test. It is this long because librdkafka's test 0174 is very slow: it
 * produces one record per partition and flushes, many thousands of times.
 */
const TEST_MS_MAX = 4_500_000;

export async function runTest(suite: Suite, test: SuiteTest, logPath: string): Promise<string> {
  const [command, ...args] = test.command;
  const log = openSync(logPath, 'w');
  const child = spawn(command, args, {
    cwd: test.cwd,
    env: { ...process.env, ...test.env },
    stdio: ['ignore', log, log],
    timeout: TEST_MS_MAX,
    killSignal: 'SIGKILL',
  });
  closeSync(log);
  const kill = (): void => void child.kill('SIGKILL');
  process.on('exit', kill);
  const code = await new Promise((resolve, reject) =>
    child.on('close', resolve).on('error', reject),
  );
  process.off('exit', kill);
  const output = stripVTControlCharacters(readFileSync(logPath, 'utf8'));
  if (code === 0 && test.known !== undefined) throw new Error(unusedException(test.known.why));
  if (code === 0) return suite.judge(output);
  const reasons = output.split('\n').filter((line) => suite.failure.test(line));
  if (test.known !== undefined && reasons[0]?.includes(test.known.line)) {
    throw new Unsupported(test.known.why);
  }
  throw new Error(`${logPath}: ${reasons.join(' ')}`);
}
