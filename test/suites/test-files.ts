/**
 * Assigns each test file either to `npm test` or to exactly one suite. `npm test -- FILE` runs the
 * given file even if it belongs to a suite.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { ROOT } from '../tidy/sources.ts';
import { DURATIONS, GATE_SECONDS } from './durations.ts';

/**
 * Smoke tests that plain `npm test` runs. The other files in these folders run only as part of a
 * separate suite.
 */
const SMOKE_TESTS: ReadonlySet<string> = new Set([
  'test/e2e/client/unchanged-values.test.ts',
  'test/e2e/kafka/responses.test.ts',
  'test/e2e/kafka/listener.test.ts',
  'test/e2e/cluster/listeners.test.ts',
  'test/sim/cluster/broker.test.ts',
  'test/sim/client/client.test.ts',
  'test/sim/cluster/cluster.test.ts',
  'test/sim/transactions/transactions.test.ts',
]);

/** For each slow file, whether it is left to the gate. */
const SLOW_TESTS: ReadonlyMap<string, boolean> = new Map(
  DURATIONS.map(([file, seconds, staysInCi]) => [
    `test/${file}.test.ts`,
    seconds >= GATE_SECONDS && staysInCi === undefined,
  ]),
);

export interface SlowFile {
  readonly path: string;
  readonly seconds: number;
}

export const EXTENDED_FILES: readonly SlowFile[] = DURATIONS.map(([file, seconds]) => ({
  path: `test/${file}.test.ts`,
  seconds,
})).filter(({ path }) => SLOW_TESTS.get(path));

export const LISTED_FILES: readonly string[] = [...SMOKE_TESTS, ...SLOW_TESTS.keys()];

/** `quick` is what `npm test` runs; the others are names of suites. */
export type TestGroup = 'quick' | 'scenarios' | 'processes' | 'console' | 'proxy' | 'extended';

function groupOf(path: string): TestGroup {
  if (SMOKE_TESTS.has(path)) return 'quick';
  if (SLOW_TESTS.get(path) === true) return 'extended';
  if (path.startsWith('test/e2e/console/')) return 'console';
  if (path === 'test/e2e/cluster/nginx.test.ts') return 'proxy';
  if (path.startsWith('test/e2e/')) return 'processes';
  return SLOW_TESTS.has(path) || path.startsWith('test/sim/') ? 'scenarios' : 'quick';
}

export function allTestFiles(): string[] {
  return readdirSync(`${ROOT}test`, { recursive: true, encoding: 'utf8' })
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts'))
    .sort();
}

export function testFiles(group: TestGroup): string[] {
  return allTestFiles().filter((path) => groupOf(path) === group);
}

/** The files in `test/` that this one imports, directly or through others. */
export function helpersOf(path: string, found = new Set<string>()): Set<string> {
  for (const [, name] of readFileSync(ROOT + path, 'utf8').matchAll(/ from '(\.[^']+)';$/gm)) {
    const helper = posix.join(path, '..', name!);
    if (helper.startsWith('test/') && !found.has(helper) && existsSync(ROOT + helper))
      helpersOf(helper, found.add(helper));
  }
  return found;
}
