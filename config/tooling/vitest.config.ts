import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { configDefaults, defineConfig } from 'vitest/config';
import { parseCLI } from 'vitest/node';
import { skipReporter } from '../../test/suites/skips.ts';
import { allTestFiles, helpersOf, testFiles } from '../../test/suites/test-files.ts';
import { TEST_MS_MAX, WAIT_MS_MAX } from '../../test/support/time-limits.ts';
import { generateProtocol } from './protocol/generate.mjs';

generateProtocol();

// Without S3 keys, AWS's credential provider would query the instance metadata address.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

// If the command line names a file, a test title or a project, search all suites for it. Otherwise,
// run only the quick suite.
const { filter, options } = parseCLI(['vitest', ...process.argv.slice(2)]);
const isNamed = [filter[0], options.testNamePattern, options.project].some(Boolean);
const root = fileURLToPath(new URL('../..', import.meta.url));
const quick = testFiles('quick');
const isEndToEnd = (path: string): boolean => path.startsWith('test/e2e/');
// Vitest ignores a misspelled word if another one matches, so the tests that it meant would not run.
const unknown = filter.find(
  (word) => /^[\w-]+$/.test(word) && !allTestFiles().some((path) => path.toLowerCase().includes(word.toLowerCase())),
);
if (unknown !== undefined) {
  console.error(`No test file has "${unknown}" in its path.`);
  process.exit(1);
}

const endToEnd = (isNamed ? allTestFiles() : quick).filter(isEndToEnd);
/** Such a file must be the first in its process to load kafkajs, and changes it for later ones. */
const observesKafkajs = (path: string): boolean =>
  helpersOf(path).has('test/support/observed-kafkajs.ts');
const withProcesses = {
  // This saves a third of the time that a command or a broker takes to start.
  env: { NODE_COMPILE_CACHE: join(root, 'node_modules/.cache/node-compile') },
  globalSetup: ['test/support/build-first.ts'],
};

export default defineConfig({
  root,
  test: {
    testTimeout: TEST_MS_MAX,
    hookTimeout: TEST_MS_MAX,
    expect: { poll: { timeout: WAIT_MS_MAX } },
    reporters: ['default', skipReporter],
    pool: 'forks',
    maxWorkers: 2,
    // Loading src/ once per worker instead of once per file saves a third of the time. Each test
    // file must therefore restore whatever it stubs, and stop whatever it starts.
    isolate: false,
    // Cache compiled sources between runs. This halves the time that it takes to run one test file.
    fsModuleCache: true,
    projects: [
      {
        extends: true,
        test: {
          name: 'in-process',
          include: isNamed ? ['test/**/*.test.ts'] : quick.filter((path) => !isEndToEnd(path)),
          exclude: [...configDefaults.exclude, 'test/e2e/**'],
          setupFiles: ['test/support/property-seed.ts', 'test/support/native-checksum.ts'],
        },
      },
      {
        extends: true,
        test: {
          ...withProcesses,
          name: 'processes',
          include: endToEnd.filter((path) => !observesKafkajs(path)),
        },
      },
      {
        extends: true,
        test: {
          ...withProcesses,
          name: 'isolated',
          include: endToEnd.filter(observesKafkajs),
          isolate: true,
        },
      },
    ],
  },
});
