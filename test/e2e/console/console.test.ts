// Goal: the console shows the cluster accurately and accessibly. Method: one cluster and one
// headless Chromium for all pages. Each `*.cases.ts` file in this directory has the cases for one
// page. Skipped without Chromium (apt-get install chromium).
import { readdirSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe } from 'vitest';
import { chromiumPath } from '../../support/chromium.ts';
import { ConsoleRig } from '../../support/console-rig.ts';

/**
 * Registers the tests for one console page. `rig` returns the shared cluster and browser, which are
 * not available until the first test starts.
 */
export type ConsoleCases = (rig: () => ConsoleRig) => void;

const pages = readdirSync(import.meta.dirname).flatMap((name) =>
  name.endsWith('.cases.ts') ? [name.replace('.cases.ts', '')] : [],
);
if (chromiumPath === undefined) console.warn('The console is not tested: there is no Chromium.');

describe.skipIf(chromiumPath === undefined)('the console', async () => {
  let rig: ConsoleRig | undefined;
  beforeAll(async () => {
    rig = await ConsoleRig.start();
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(await rig?.describePages());
    await rig?.closePages();
  });
  afterAll(() => rig?.stop());

  for (const page of pages) {
    // Keep the path in a variable. If the template were inside `import()`, Vite would resolve it
    // against a cached list of files, which could miss a new file.
    const file = `./${page}.cases.ts`;
    const { cases } = (await import(/* @vite-ignore */ file)) as { readonly cases: ConsoleCases };
    describe(page, () => cases(() => rig!));
  }
});
