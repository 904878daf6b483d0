// Goal: every page listed in page-routes.ts opens without an error.
// Method: the test visits each URL. It first creates a topic and a group, because some URLs contain
// a topic name or a group id.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { ConsoleCases } from './console.test.ts';

/**
 * The paths of all console pages. They are extracted from the source text of page-routes.ts,
 * because the page modules can be imported only in a browser.
 */
const PATHS = [
  ...readFileSync('src/console/page-routes.ts', 'utf8').matchAll(/^ *(?:page\()?'(\/[^']*)',/gm),
].map(([, path]) => path!);
const NAMES: Readonly<Record<string, string>> = {
  ':topic': 'every-page',
  ':partition': '0',
  ':groupId': 'every-reader',
  ':principal': 'every',
  ':nodeId': '1',
  ':name': 'every-stream',
};

export const cases: ConsoleCases = (rig) => {
  it('every page of the console opens without an error', async () => {
    const { cluster } = rig();
    await (await cluster.client()).createTopic({ name: 'every-page', partitionCount: 1 });
    const consumer = cluster.kafka().consumer({ groupId: 'every-reader' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['every-page'] });
    await consumer.run({ eachMessage: async () => undefined });
    expect(PATHS.length).toBeGreaterThan(3);
    const page = await rig().open('/');
    for (const path of PATHS) {
      const address = path.replaceAll(/:\w+/g, (name) => NAMES[name] ?? name);
      expect(address).not.toContain(':');
      await page.evaluate(`location.hash = ${JSON.stringify(address)}`);
      await page.getByRole('main').getByRole('heading').first().waitFor();
    }
    await consumer.disconnect();
    expect(rig().errorsOf(page)).toEqual([]);
  });
};
