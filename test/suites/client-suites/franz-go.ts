/**
 * Runs franz-go's own consumer group and share group tests, from the release named in
 * test/suites/interop/go/go.mod. Its ETL tests cover both the classic and the new consumer protocol.
 */
import { join } from 'node:path';
import { GO_PROGRAMS, place } from '../interop/install.ts';
import type { Suite, SuiteTest } from './suite.ts';

const PROGRAM = join(GO_PROGRAMS, 'franz-go-tests');
const TESTS = [
  ...[
    'TestGroupSimple',
    'Test848RegexBrokerResolves',
    'TestConsumeRegex',
    'TestGroupETL',
    'TestTxnEtl',
  ],
  ...[
    'TestConsumeRegexShareSkipsInternal',
    'TestShareGroup',
    'TestShareGroupAckOnClose',
    'TestShareGroupOffsetsAdmin',
    'TestShareGroupETL',
  ],
];

/**
 * This test is run before TestGroupSimple, because it detects which features the brokers support.
 * Without that information, TestGroupSimple skips the new consumer protocol.
 */
const FIRST = 'TestPauseIssueOct2023';
/** The number of records in each ETL test. franz-go's default of 500,000 needs a large machine. */
const { KGO_TEST_RECORDS = '50000' } = process.env;
const KNOWN: Readonly<Record<string, SuiteTest['known']>> = {
  Test848RegexBrokerResolves: {
    line: '__consumer_offsets is not assigned',
    why: 'it reads the topics of its regex, but not __consumer_offsets, which no regex matches here',
  },
};

export const franzGo: Suite = {
  program: PROGRAM,
  steps: [
    {
      what: "franz-go's tests",
      command: 'go',
      args: ['test', '-c', '-o', PROGRAM, 'github.com/twmb/franz-go/pkg/kgo'],
      cwd: place('go'),
    },
  ],
  settings: {},
  atOnce: 1,
  tests: ({ kafkaAddresses }) =>
    TESTS.map((name) => ({
      name,
      known: KNOWN[name],
      command: [
        PROGRAM,
        '-test.v',
        '-test.run',
        `^(${name}${name === 'TestGroupSimple' ? `|${FIRST}` : ''})$`,
      ],
      env: { KGO_SEEDS: kafkaAddresses.join(','), KGO_TEST_RECORDS },
    })),
  judge(output) {
    const skipped = /--- SKIP: .*/.exec(output);
    if (skipped !== null) throw new Error(skipped[0]);
    const passed = Array.from(output.matchAll(/--- PASS: (\S+)/g), ([, name]) => name!).filter(
      (name) => !name.startsWith(FIRST),
    );
    if (passed.length === 0) throw new Error('there is no such test');
    return passed.flatMap((name) => /\/(.*)/.exec(name)?.[1] ?? []).join(', ');
  },
  failure: /--- FAIL|^panic:|_test\.go:\d+: .*(err|exp|want|unable|not (?!deleting))/i,
};
