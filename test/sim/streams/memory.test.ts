// Goal: readers of small appends get their backlog while slow clients hold the memory for responses.
// Method: the gateway's readers on a simulated broker, with a budget that never has room.
import { expect, test } from 'vitest';
import type { StreamPage } from '../../../src/features/streams/durable-streams-interface.ts';
import { openBudgeted, readBudgeted } from '../../../src/gateway/http/streams/budgeted-reader.ts';
import { OWN_BYTES, ReaderMemory } from '../../../src/gateway/reader-memory.ts';
import { ResponseMemory } from '../../../src/gateway/response-memory.ts';
import { bytesOf, TEXT, textOf, withStreams } from '../../support/stream-world.ts';
import { ManualClock } from '../../unit/gateway/recording-connection.ts';

const MIB = 2 ** 20;
const name = 'a';

function cut(text: string, ...sizes: number[]): Uint8Array[] {
  const appends: Uint8Array[] = [];
  for (let rest = bytesOf(text); rest.length > 0; rest = rest.subarray(appends.at(-1)!.length))
    appends.push(rest.subarray(0, sizes[appends.length % sizes.length]));
  return appends;
}

const BACKLOGS = [
  { what: 'appends of 1,000 bytes', text: 'x'.repeat(100_000), sizes: [1000] },
  { what: 'appends of mixed sizes', text: 'x'.repeat(200_000), sizes: [10, OWN_BYTES, 20_000] },
  // The second page begins with the three bytes of a character that the first one held back.
  {
    what: 'split text',
    text: `${'x'.repeat(OWN_BYTES - 3)}😀${'x'.repeat(70_000)}`,
    sizes: [1024],
  },
];

test.each(BACKLOGS.flatMap((one) => [false, true].map((isLive) => ({ ...one, isLive }))))(
  'a backlog of $what arrives without room in the budget (live: $isLive)',
  ({ text, sizes, isLive }) =>
    withStreams({}, async ({ on }) => {
      const streams = on(1);
      await streams.create({ name, contentType: TEXT });
      for (const body of cut(text, ...sizes))
        await streams.append({ name, contentType: TEXT, body });
      const budget = new ResponseMemory(new ManualClock(), { bytesMax: MIB, overflowBytes: MIB });
      new ReaderMemory(budget).hold(3 * MIB);
      const { signal } = new AbortController();
      const modules = { memory: new ReaderMemory(budget), signal, bytesMax: MIB };
      let opened = 0;
      const open = (from: string | undefined) => {
        opened += 1;
        return streams.openReader({ name, from });
      };
      const reader = await openBudgeted('-1', { ...modules, open });
      let received = '';
      for (let page: StreamPage | undefined; !page?.isUpToDate;) {
        const from = page?.next;
        page = await (isLive
          ? reader.next(1000)
          : readBudgeted((size) => streams.read({ name, from, ...size }), modules));
        received += textOf(page.body);
      }
      expect(received).toBe(text);
      // A page that is dropped opens the reader again.
      expect(opened).toBe(1);
    }),
);

test('with room in the budget, the last append may take a page past its size', () =>
  withStreams({}, async ({ on }) => {
    const streams = on(1);
    await streams.create({ name, contentType: TEXT });
    for (const body of cut('x'.repeat(1_200_000), 600_000))
      await streams.append({ name, contentType: TEXT, body });
    const memory = new ReaderMemory(new ResponseMemory(new ManualClock()));
    const modules = { memory, signal: new AbortController().signal, bytesMax: MIB };
    const page = await readBudgeted((size) => streams.read({ name, ...size }), modules);
    expect(page.body.length).toBe(1_200_000);
  }));
