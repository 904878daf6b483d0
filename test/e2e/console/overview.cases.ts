import { expect, it } from 'vitest';
import type { ConsoleCases } from './console.test.ts';

export const cases: ConsoleCases = (rig) => {
  it('the overview page shows the cluster health and lists the brokers', async () => {
    const page = await rig().open('/');
    await page.getByRole('heading', { name: 'The cluster is healthy' }).waitFor();
    const rows = page.getByRole('grid', { name: 'Brokers' }).getByRole('row');
    await rows.getByText('running').last().waitFor();
    await page.getByRole('heading', { name: 'Moving partitions' }).waitFor();
    await page.getByText('on 3 of 3 brokers').waitFor();
    await page
      .getByRole('img', { name: /^Bytes produced per second in/ })
      .getByText('60 s ago')
      .waitFor();
    // The first row is the header.
    expect(await rows.count()).toBe(4);
    await rig().check(page);
  });

  it("the console's search box finds a page by name using only the keyboard", async () => {
    const page = await rig().open('/');
    await page.getByRole('button', { name: 'Search' }).waitFor();
    await page.keyboard.press('/');
    await page.getByRole('combobox').fill('over');
    await page.getByRole('option', { name: 'Overview' }).waitFor();
    await rig().check(page);
    await page.keyboard.press('Enter');
    await page.getByRole('combobox').waitFor({ state: 'detached' });
  });
};
