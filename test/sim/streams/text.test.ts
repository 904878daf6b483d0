// Goal: every reader of a text stream gets the text as it was written, wherever the appends split it.
// Method: random text is cut at random bytes, and each page is decoded on its own.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOf, reasonOf, TEXT, textOf, withStreams } from '../../support/stream-world.ts';

const pieces = fc
  .tuple(
    fc.string({ unit: fc.constantFrom('a', '\r', '\n', 'é', '€', '😀'), minLength: 8 }),
    fc.iterator(fc.constantFrom(1, 1, 1, 2, 3, 7), { minLength: Infinity }),
  )
  .map(([text, sizes]) => {
    const cut: Uint8Array[] = [];
    for (let rest = bytesOf(text); rest.length > 0; rest = rest.subarray(cut.at(-1)!.length)) {
      cut.push(rest.subarray(0, sizes.next().value));
    }
    return { text, cut };
  });

test('live pages, and reads from any position, contain only whole characters', () =>
  withStreams({ limits: { streams: { spanGapBytes: 300, spansPerSkip: 2 } } }, async ({ on }) => {
    const streams = on(1);
    await streams.create({ name: 'other' });
    for (const [run, { text, cut }] of (
      await fc.sample(pieces, { numRuns: 20, seed: 1 })
    ).entries()) {
      const stream = { name: `${run}`, contentType: TEXT };
      const other = { name: 'other', contentType: 'application/octet-stream' };
      await streams.create(stream);
      const reader = await streams.openReader(stream);
      const seen: { from: string; before: string }[] = [];
      let live = '';
      for (const [at, body] of cut.entries()) {
        const [page, { position }] = await Promise.all([
          reader.next(1000),
          streams.append({ ...stream, body }),
        ]);
        live += textOf(page.body);
        seen.push({ from: position, before: live });
        await streams.append({ ...other, body: new Uint8Array(at % 3 === 0 ? 400 : 1) });
      }
      expect(live).toBe(text);
      for (let { from, before } of seen) {
        for (let isUpToDate = false; !isUpToDate;) {
          const page = await streams.read({ ...stream, from, bytesMax: 1 + run });
          before += textOf(page.body);
          ({ next: from, isUpToDate } = page);
        }
        expect(before).toBe(text);
      }
    }
  }));

test('the bytes of an incomplete character are delivered when the stream is closed', () =>
  withStreams({}, async ({ on }) => {
    const stream = { name: 'a', contentType: TEXT };
    await on(1).create({ ...stream, body: Uint8Array.of(0x61, 0xe2) });
    const first = await on(1).read(stream);
    await on(1).append({ ...stream, body: new Uint8Array(), close: true });
    const last = await on(1).read({ ...stream, from: first.next });
    expect([[...first.body], [...last.body], last.isClosed]).toEqual([[0x61], [0xe2], true]);
  }));

test.each(['application/octet-stream', 'text/plain; charset=iso-8859-1'])(
  'a stream of type %s holds back no bytes',
  (contentType) =>
    withStreams({}, async ({ on }) => {
      await on(1).create({ name: 'a', contentType, body: Uint8Array.of(0xe9) });
      expect([...(await on(1).read({ name: 'a' })).body]).toEqual([0xe9]);
    }),
);

test("an append in another charset than the stream's is rejected, unless it is ASCII", () =>
  withStreams({}, async ({ on }) => {
    await on(1).create({ name: 'a', contentType: 'text/plain; charset="Latin1"' });
    const append = (contentType: string, text: string) =>
      reasonOf(on(1).append({ name: 'a', contentType, body: bytesOf(text) }));
    expect(await append('text/plain;charset=UTF-8', 'é')).toBe('content-type-mismatch');
    expect(await append('text/plain;charset=UTF-8', 'e')).toBe('succeeded');
    expect(await append('text/plain; charset=ISO-8859-1', 'é')).toBe('succeeded');
    expect(await append('text/plain', 'é')).toBe('succeeded');
  }));
