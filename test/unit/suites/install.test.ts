// Goal: `--install` installs what it can, and its exit code says whether anything is missing.
import { expect, test } from 'vitest';
import { runSteps, type Step } from '../../suites/interop/install.ts';

const step = (what: string, script = ''): Step => ({
  what,
  command: process.execPath,
  args: ['-e', script],
});

test('a failed step fails the installation, and the later steps still run', async () => {
  const lines: string[] = [];
  const tell = (line: string): void => void lines.push(line);
  expect(await runSteps([step('a', 'process.exit(3)'), step('b')], tell)).toBe(1);
  expect(lines).toEqual([expect.stringMatching(/^not installed: a: /), 'installed: b']);
  expect(await runSteps([step('a'), step('b')], tell)).toBe(0);
});
