// Goal: a position means the same to the client, HTTP and the CLI, or is rejected with its form.
import { Command } from 'commander';
import * as fc from 'fast-check';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test, vi } from 'vitest';
import { registerRestore } from '../../../src/cli/commands/restore.ts';
import { registerTrim } from '../../../src/cli/commands/topic-trim.ts';
import { parseStartAt } from '../../../src/cli/consume/parse-offset-option.ts';
import { wantedRecords } from '../../../src/client/topic-reader/read-options.ts';
import type { ReadSince } from '../../../src/client/types.ts';
import { parseReadOptions } from '../../../src/gateway/http/topics/parse-request.ts';
import { parsePosition, parseSince } from '../../../src/model/position.ts';

const NOW_MS = Date.UTC(2026, 0, 31, 12);
const HOUR_AGO = { kind: 'time', timestampMs: NOW_MS - 3_600_000 };

const client = (since: unknown) => wantedRecords({ since: since as ReadSince }, NOW_MS).since;
const http = (since: string) =>
  parseReadOptions(new URLSearchParams({ since }), undefined, NOW_MS).since;

test.each([
  '1h',
  '1 Hour ago',
  '60 min ago',
  '2026-01-31T11:00Z',
  '@2026-01-31T12:00+01:00',
  '@1769857200',
])('%s is the same time everywhere', (text) => {
  using _ = vi.spyOn(Date, 'now').mockReturnValue(NOW_MS);
  expect([client(text), http(text), parseStartAt(text)]).toEqual([HOUR_AGO, HOUR_AGO, HOUR_AGO]);
});

test.each([
  HOUR_AGO.timestampMs,
  HOUR_AGO.timestampMs / 1000,
  String(HOUR_AGO.timestampMs / 1000),
  BigInt(HOUR_AGO.timestampMs),
  runInNewContext(`new Date(${HOUR_AGO.timestampMs})`) as Date,
])('read() understands the time %o', (since) => expect(client(since)).toEqual(HOUR_AGO));

test('an offset without a partition is rejected, except by the CLI', () => {
  for (const since of ['3', 3, 3n]) expect(() => client(since)).toThrow("{ 0: '3' }");
  expect(() => http('3')).toThrow('since=0:3');
  expect(parseStartAt('3')).toEqual({ kind: 'offset', offset: 3 });
});

test.each([
  -1,
  '1M',
  '14:30',
  true,
  Number.NaN,
  new Date(Number.NaN),
  NOW_MS * 1000,
  Promise.resolve(),
])('read() rejects since: %o', (since) => expect(() => client(since)).toThrow('Invalid since'));

test('read() takes offsets from a Map', () => {
  const since = client(new Map([[1, '4']]));
  expect(since.kind === 'offsets' && [0, 1].map(since.of)).toEqual(['earliest', { offset: 4 }]);
});

function parserOf(register: (parent: Command) => void, flag: string): (text: string) => unknown {
  const parent = new Command();
  register(parent);
  const option = parent.commands[0]!.options.find(({ long }) => long === flag)!;
  return (text) => option.parseArg!(text, undefined);
}

const trim = parserOf(registerTrim, '--before');
const restore = ['--at', '--catalog'].map((flag) => parserOf(registerRestore, flag));

test('"topic trim" and "restore" read a plain date as UTC in every time zone', () => {
  vi.stubEnv('TZ', 'America/Los_Angeles');
  onTestFinished(() => void vi.unstubAllEnvs());
  const timestampMs = Date.UTC(2026, 0, 31);
  expect(trim('2026-01-31')).toEqual({ kind: 'timestamp', timestampMs });
  expect(restore.map((parse) => parse('2026-01-31'))).toEqual([
    { atMs: timestampMs, isRelative: false },
    timestampMs,
  ]);
});

test('"topic trim" and "restore" do not take an offset for a time', () => {
  expect(() => trim('0:17')).toThrow('It must be an offset');
  expect(trim('@0:17')).toMatchObject({ kind: 'timestamp' });
  for (const parse of restore) expect(() => parse('4000')).toThrow('It must be a time');
});

test('no text makes the parsers throw, or return an invalid number', async () => {
  const parts = ['2026-01-31', 'T', 'Z', ' ', ':', ',', '@', '-', '+', '.', 'w', 'ms', ' ago'];
  const part = fc.oneof(fc.constantFrom(...parts), fc.nat(70).map(String), fc.bigInt().map(String));
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 7 }), (list) => {
      for (const parse of [parsePosition, parseSince]) {
        const numbers = Object.values(parse(list.join(''), NOW_MS) ?? {})
          .flatMap((value: unknown) => (value instanceof Map ? [...value].flat() : value))
          .filter((value) => typeof value === 'number');
        expect(numbers.filter((one) => !Number.isSafeInteger(one) || one < 0)).toEqual([]);
      }
    }),
    { numRuns: 5000 },
  );
});
