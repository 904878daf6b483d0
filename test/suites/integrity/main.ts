/** `npm run suite -- integrity` passes 10 GB, or `--gb`, through real brokers under faults. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installNatives } from '../../../src/nodejs/natives.ts';
import { freeBytes } from '../../../src/nodejs/disk-space.ts';
import { startMinorGc } from '../../../src/nodejs/minor-gc-trigger.ts';
import { Results } from '../interop/results.ts';
import { showMegabytes } from '../scale/figures.ts';
import { commandLine } from '../../support/command-line.ts';
import { diskBytesFor, Run } from './run.ts';

const { values } = commandLine({
  usage: 'npm run suite -- integrity [--gb 10]',
  takesNames: false,
  options: { gb: { type: 'string' } },
});
const bytes = 1e9 * Number(values.gb ?? 10);
assert.ok(bytes >= 1e9, '--gb must be a number of gigabytes, at least 1.');
const neededBytes = diskBytesFor(bytes);
assert.ok(
  ((await freeBytes(tmpdir())) ?? Infinity) >= neededBytes,
  `${tmpdir()} needs ${showMegabytes(neededBytes)} of free space. Set TMPDIR, or lower --gb.`,
);

installNatives();
startMinorGc();
const results = new Results((line) => console.log(line));
const directory = mkdtempSync(join(tmpdir(), 'flotilla-integrity-'));
try {
  await Run.all(directory, bytes, results);
} finally {
  rmSync(directory, { recursive: true, force: true });
}
for (const line of results.summary()) console.log(line);
process.exit(results.hasFailed ? 1 : 0);
