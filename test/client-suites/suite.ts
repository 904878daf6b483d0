/** The tests of a client, as programs that are started one by one. */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { Unsupported } from '../interop/client.ts';
import type { Step } from '../interop/install.ts';
import type { ClusterOptions, ClusterProcesses } from '../support/cluster-processes.ts';

export interface SuiteTest {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  readonly cwd?: string;
  readonly env: Readonly<Record<string, string>>;
  /** It expects what Flotilla does otherwise on purpose. It counts as skipped if the first reason of its failure has `line`. */
  readonly known?: { readonly line: string; readonly why: string } | undefined;
}

export interface Suite {
  /** The program that `steps` build. */
  readonly program: string;
  readonly steps: readonly Step[];
  /** What the suite expects of its brokers. */
  readonly settings: NonNullable<ClusterOptions['settings']>;
  readonly atOnce: number;
  tests(cluster: ClusterProcesses): readonly SuiteTest[];
  /** Says what has passed. Throws if the output shows that nothing has run: such a program ends with 0 too. */
  judge(output: string): string;
  /** Matches the lines that say why a test has failed. */
  readonly failure: RegExp;
}

/** librdkafka's 0174 flushes its producer after one record for each partition, many thousand times. */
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
  if (code === 0) return suite.judge(output);
  const reasons = output.split('\n').filter((line) => suite.failure.test(line));
  if (test.known !== undefined && reasons[0]?.includes(test.known.line)) {
    throw new Unsupported(test.known.why);
  }
  throw new Error(`${logPath}: ${reasons.join(' ')}`);
}
