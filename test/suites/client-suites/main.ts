/**
 * `npm run suite -- client-suites` runs the unmodified group tests of franz-go and librdkafka
 * against three broker processes. A suite that is not installed is reported as skipped. The exit
 * code is 1 if a test fails.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { INSTALLED, runSteps } from '../interop/install.ts';
import { Results } from '../interop/results.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commandLine } from '../../support/command-line.ts';
import { franzGo } from './franz-go.ts';
import { librdkafka } from './librdkafka.ts';
import { runTest, type Suite } from './suite.ts';

const SUITES: Readonly<Record<string, Suite>> = { 'franz-go': franzGo, librdkafka };

/**
 * Long election timeouts. The suites can overload a small machine, which could otherwise trigger
 * leader elections that their tests do not expect.
 */
const KEEPS_LEADERS = {
  'raft.election.timeout.min.ms': 4000,
  'raft.election.timeout.max.ms': 6000,
};

const tell = (line: string): void => console.log(line);

async function main(): Promise<number> {
  const names = Object.keys(SUITES);
  const { values } = commandLine({
    usage: `npm run suite -- client-suites [--only NAME,... --tests NAME,... | --install]\n\nSuites: ${names.join(', ')}`,
    takesNames: false,
    options: { only: { type: 'string' }, tests: { type: 'string' }, install: { type: 'boolean' } },
  });
  const only = values.only?.split(',') ?? names;
  const unknown = only.find((name) => !Object.hasOwn(SUITES, name));
  if (unknown !== undefined) {
    console.error(`There is no suite "${unknown}". Choose from: ${names.join(', ')}.`);
    return 2;
  }
  if (values.install === true) {
    return runSteps(
      only.flatMap((name) => SUITES[name]!.steps),
      tell,
    );
  }
  const results = new Results(tell);
  for (const name of only) {
    if (existsSync(SUITES[name]!.program)) await runSuite(name, values.tests?.split(','), results);
    else results.skip(`${name}: it needs npm run suite -- client-suites --install`);
  }
  for (const line of results.summary()) tell(line);
  return results.hasFailed ? 1 : 0;
}

async function runSuite(
  name: string,
  wanted: readonly string[] | undefined,
  results: Results,
): Promise<void> {
  const suite = SUITES[name]!;
  const settings = { ...KEEPS_LEADERS, ...suite.settings };
  await using cluster = await ClusterProcesses.start({ settings, waitMsMax: 90_000 });
  const tests = suite
    .tests(cluster)
    .filter((test) => wanted?.includes(test.name) ?? !test.isOnRequest);
  if (tests.length === 0) results.exclude(`${name}: it has none of these tests`);
  const waiting = tests.values();
  const work = async (): Promise<void> => {
    for (const test of waiting) {
      const logPath = join(INSTALLED, `${name}-${test.name}.log`);
      await results.try(`${name} ${test.name}`, () => runTest(suite, test, logPath));
    }
  };
  await Promise.all(Array.from({ length: suite.atOnce }, work));
  for (const nodeId of cluster.nodeIds) {
    if (!cluster.isRunning(nodeId)) results.fail(`${name}: broker ${nodeId} has ended`);
    const errors = cluster.logOf(nodeId).match(/^.*"level":"error".*$/m);
    if (errors !== null) results.fail(`${name}: broker ${nodeId} has logged ${errors[0]}`);
  }
}

// Call `process.exit` on these signals, so that the 'exit' handlers run and kill the test processes
// that are still running.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));

process.exit(await main());
