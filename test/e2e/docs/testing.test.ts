// Goal: the code in docs/guides/testing.md works as written. Method: writes the page's files next
// to a built package and runs each with its test runner.
import { removeSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ROOT } from '../../support/built-command.ts';
import { projectDirectory } from '../../support/project-directory.ts';

const PAGE = join(ROOT, 'docs/guides/testing.md');
const RUN_MS_MAX = 240_000;
const TEST = { timeout: RUN_MS_MAX + 30_000 };
let directory: string;

beforeAll(async () => {
  directory = await projectDirectory();
  symlinkSync(join(ROOT, 'node_modules/vitest'), join(directory, 'node_modules/vitest'));
  const page = readFileSync(PAGE, 'utf8');
  for (const [, name, code] of page.matchAll(/```[jt]s\n\/\/ (\S+)\n([^]*?)```/g)) {
    writeFileSync(join(directory, name!), code!);
  }
});

afterAll(() => removeSync(directory));

/**
 * Runs node with `args`, and resolves with its stdout. If the run fails, the error includes stdout,
 * which names the failed test and its seed.
 */
function run(...args: readonly string[]): Promise<string> {
  const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1' };
  const options = { cwd: directory, timeout: RUN_MS_MAX, env };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, args, options, (error, stdout) =>
      error === null ? resolve(stdout) : reject(new Error(`${error.message}\n${stdout}`)),
    );
  });
}

it(
  'the Vitest examples in the testing guide pass (real cluster, simulation and virtual time)',
  TEST,
  async () => {
    const vitest = join(ROOT, 'node_modules/vitest/vitest.mjs');
    const where = ['--root', directory, '--dir', directory];
    // Vitest's default timeout of 5 s is too short on a slow or busy machine.
    const timeoutArgs = ['--testTimeout', String(RUN_MS_MAX), '--no-file-parallelism'];
    expect(await run(vitest, 'run', ...where, ...timeoutArgs)).toMatch(/Tests +3 passed \(3\)/);
  },
);

it('the node:test example in the testing guide passes', TEST, async () => {
  const report = await run('--test', '--test-reporter=tap', 'orders-test.mjs');
  expect(report).toContain('# pass 1\n# fail 0');
});
