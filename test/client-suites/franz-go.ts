/** franz-go's tests of groups, in the release that test/interop/go/go.mod names. The ETL tests run both protocols. */
import { join } from 'node:path';
import { GO_PROGRAMS, place } from '../interop/install.ts';
import type { Suite } from './suite.ts';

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
    'TestShareGroupAckOnClose',
    'TestShareGroupOffsetsAdmin',
    'TestShareGroupETL',
  ],
];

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
      command: [PROGRAM, '-test.v', '-test.run', `^${name}$`],
      env: { KGO_SEEDS: kafkaAddresses.join(',') },
    })),
  judge(output) {
    const skipped = /--- SKIP: .*/.exec(output);
    if (skipped !== null) throw new Error(skipped[0]);
    const passed = Array.from(output.matchAll(/--- PASS: \w+\/?(\S*)/g), ([, part]) => part!);
    if (passed.length === 0) throw new Error('there is no such test');
    return passed.filter((part) => part !== '').join(', ');
  },
  failure: /--- FAIL|^panic:|_test\.go:\d+: .*(fail|err|exp|want|unable)/i,
};
