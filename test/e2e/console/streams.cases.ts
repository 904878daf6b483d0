import { expect, it } from 'vitest';
import type { ConsoleCases } from './console.test.ts';

const MARKUP = '<img src=x onerror=alert(1)>';

export const cases: ConsoleCases = (rig) => {
  it('the console lists the durable streams, and shows the content of one as plain text that updates live, even after a large append', async () => {
    const url = `${rig().cluster.url.replace('ws:', 'http:')}/v1/stream/chat/42`;
    const write = async (method: string, body: string, closed = false): Promise<void> => {
      const headers = { 'content-type': 'text/html', 'stream-closed': String(closed) };
      expect((await fetch(url, { method, headers, body })).ok).toBe(true);
    };
    const page = await rig().open('/streams');
    await page.getByText('There are no streams yet.').waitFor();
    await write('PUT', MARKUP);
    const link = page.getByRole('link', { name: 'chat/42' });
    await link.waitFor();
    await rig().check(page);
    await link.click();
    const content = page.getByRole('log');
    await content.getByText(MARKUP).waitFor();
    await rig().check(page);
    await write('POST', 'word '.repeat(60_000));
    await write('POST', 'The end.', true);
    await page.getByText('closed', { exact: true }).waitFor();
    expect(await content.textContent()).toBe(`${'word '.repeat(10_000)}The end.`.slice(-50_000));
  });

  it('a long JSON stream is found with /, shown as one array, and replaced when it is recreated', async () => {
    const url = `${rig().cluster.url.replace('ws:', 'http:')}/v1/stream/events/7`;
    const send = async (method: string, messages?: readonly string[]): Promise<void> => {
      const headers = { 'content-type': 'application/json' };
      const body = messages === undefined ? null : JSON.stringify(messages);
      expect((await fetch(url, { method, headers, body })).ok).toBe(true);
    };
    const messages = ['a', 'b', 'c'].map((letter) => letter.repeat(35_000));
    await send('PUT', []);
    for (const message of messages) await send('POST', [message]);
    const page = await rig().open('/topics');
    await page.getByRole('heading', { name: 'Topics' }).waitFor();
    await page.keyboard.press('/');
    await page.getByRole('combobox').fill('ents/7');
    await page.getByRole('option', { name: 'events/7' }).click();
    const content = () => page.getByRole('log').textContent();
    await expect.poll(content).toBe(JSON.stringify(messages).slice(-50_000));
    await send('DELETE');
    await page.getByRole('log').waitFor({ state: 'detached' });
    await send('PUT', ['new']);
    await expect.poll(content).toBe('["new"]');
  });
};
