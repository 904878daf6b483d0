/**
 * Property tests use the same inputs in every `npm test`, so a failure is caused by a change and
 * not by chance. `npm run suite -- properties` tries new seeds. A failure message starts with what
 * broke and the command that reproduces it.
 */
import * as fc from 'fast-check';
import { relative } from 'node:path';
import { expect } from 'vitest';
import { titleOption } from '../suites/properties/report.ts';
import { sayHowToRepeat } from './seeded.ts';

const SEED = 1;

const { PROPERTY_SEED: seed, PROPERTY_PATH: path } = process.env;
if (seed !== undefined && !/^-?\d+$/.test(seed)) {
  throw new Error(`PROPERTY_SEED must be an integer, not "${seed}".`);
}
fc.configureGlobal({
  seed: seed === undefined ? SEED : Number(seed),
  ...(path === undefined ? {} : { path }),
});
fc.installGlobalPlugin(() => ({ onAllRunsComplete: report }));

function report(details: fc.RunDetails<unknown>): void {
  if (!details.failed) return;
  const { errorInstance: error, counterexamplePath } = details;
  // fast-check's own report follows, if this one does not throw.
  if (!(error instanceof Error) || counterexamplePath === null) return;
  const { testPath = '', currentTestName = '' } = expect.getState();
  const file = relative(process.cwd(), testPath);
  const title = titleOption(currentTestName.replaceAll(' > ', ' '));
  const input = `PROPERTY_SEED=${details.seed} PROPERTY_PATH=${counterexamplePath}`;
  sayHowToRepeat(error, `again: ${input} npm test -- ${file}${title}`, [
    `{ seed: ${details.seed}, path: "${counterexamplePath}" }`,
    `Counterexample: ${fc.stringify(details.counterexample)}`,
  ]);
  throw error;
}
