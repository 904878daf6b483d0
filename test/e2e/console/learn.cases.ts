import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { serveRecording } from '../../../src/cli/sim/serve-recording.ts';
import type { RecordedState } from '../../../src/raft/recording.ts';
import type { ConsoleCases } from './console.test.ts';

/**
 * Reads the playback time from the page's URL. It waits first, because the page updates the URL
 * shortly after playback stops.
 */
async function momentOf(page: Page): Promise<number> {
  await page.waitForTimeout(400);
  return Number(new URL(page.url().replace('#', '')).searchParams.get('at') ?? 0);
}

export const cases: ConsoleCases = (rig) => {
  it('the Learn page lists the Raft scenarios, and opens one at its beginning', async () => {
    const page = await rig().open('/learn');
    await page.getByRole('heading', { name: 'Watch Raft at work' }).waitFor();
    await rig().check(page);
    await page.getByRole('link', { name: /^Election/ }).click();
    await page.getByRole('heading', { name: 'No leader yet' }).waitFor();
    await rig().check(page);
  });

  it('playback of a Raft tutorial pauses at the next chapter, and the arrow keys then step forward and backward', async () => {
    const page = await rig().open('/learn?story=election');
    await page.getByLabel('Speed').selectOption('4');
    await page.getByRole('button', { name: 'Play' }).click();
    await page.getByRole('heading', { name: 'The pre-vote' }).waitFor();
    await page.getByRole('button', { name: 'Play' }).waitFor();
    const chapter = await momentOf(page);
    await page.locator('h2').first().click();
    await page.keyboard.press('ArrowRight');
    expect(await momentOf(page)).toBeGreaterThan(chapter);
    await page.keyboard.press('ArrowLeft');
    expect(await momentOf(page)).toBe(chapter);
  });

  it('a link opens a Raft scenario at a given time, and the user can then change the scenario and reset it', async () => {
    const page = await rig().open('/learn?story=figure-8&at=480');
    await page.getByRole('heading', { name: /On a majority/ }).waitFor();
    await rig().check(page);
    await page.getByRole('button', { name: /^Server 1: leader.*stop it/ }).press('Enter');
    await page.getByRole('heading', { name: 'Your own scenario' }).waitFor();
    await page.getByRole('button', { name: /^Server 1: stopped/ }).waitFor();
    await momentOf(page);
    const copy = await rig().open(page.url().split('#')[1]!);
    await copy.getByRole('button', { name: /^Server 1: stopped/ }).waitFor();
    await page.getByRole('button', { name: 'Back to the scenario' }).click();
    await page.getByRole('button', { name: /^Server 1: leader/ }).waitFor();
    await page.getByRole('button', { name: 'Play' }).click();
    await page.getByRole('heading', { name: /overwritten/ }).waitFor();
  });

  it('Restart and "Back to the scenario" undo the time that has passed, and a link in the same tab is followed', async () => {
    const page = await rig().open('/learn?story=playground&at=250');
    const clock = (time: string) => page.locator('.learn-clock').getByText(time, { exact: true });
    await clock('10.0 s').waitFor();
    await page.getByRole('button', { name: 'Restart' }).click();
    await clock('0.0 s').waitFor();
    await page.evaluate('location.hash = "/learn?story=figure-8&at=480"');
    await page.getByRole('button', { name: /^Server 1: leader.*stop it/ }).press('Enter');
    await page.waitForURL(/changes=/);
    const changed = page.url();
    await page.getByRole('slider', { name: 'Time' }).press('End');
    await page.getByRole('button', { name: 'Step forward' }).click();
    await page.getByRole('button', { name: 'Back to the scenario' }).click();
    await clock('19.2 s').waitFor();
    await page.evaluate('location.hash = "/learn?story=figure-8&at=100"');
    await clock('4.0 s').waitFor();
    await page.goto(changed);
    await page.getByRole('button', { name: /^Server 1: stopped/ }).waitFor();
  });

  it('clicking a Raft message in a scenario makes the simulated network lose that message', async () => {
    const page = await rig().open('/learn?story=partition&at=130');
    const message = page.getByRole('button', { name: /^AppendEntries from 1 to 2/ }).last();
    await message.click();
    await page.getByRole('button', { name: /^AppendEntries from 1 to 2, term 1, lost/ }).waitFor();
  });

  it('the Learn page plays a recording from the simulator without a broker', async () => {
    const state: RecordedState = {
      kind: 'state',
      atMs: 0,
      server: 1,
      role: 'follower',
      isVoter: true,
      term: 1,
      vote: null,
      granted: [],
      needed: 2,
      start: 0,
      commit: 12,
      end: 15,
      epochs: [{ term: 1, start: 0 }],
      followers: [],
    };
    const events = [
      state,
      { ...state, server: 2 },
      { ...state, atMs: 700, role: 'leader', term: 2 } as const,
    ];
    const server = await serveRecording({ name: 'orders/0', about: 'Seed 17.', events });
    try {
      const page = await rig().open('', { url: server.url.slice(0, -1) });
      await page.getByRole('heading', { name: 'orders/0' }).waitFor();
      await page.keyboard.press('ArrowRight');
      await page.getByText('Server 1 becomes the leader of term 2.').waitFor();
      await rig().check(page);
    } finally {
      await server.close();
    }
  });
};
