// Goal: a dead letter contains a copy of the failed record. That copy is trusted only if it matches
// the original record in the source topic.
// Method: a fake partition in which some offsets have been removed.
import { expect, test, vi } from 'vitest';
import { DeadLetterReader } from '../../../src/client/dead-letters/dead-letter-reader.ts';
import { fingerprintOf, type DeadLetter } from '../../../src/client/dead-letters/formats.ts';
import type { Reader } from '../../../src/client/dead-letters/scan-partition-records.ts';
import { BrokerError, type ErrorName } from '../../../src/model/errors.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
/** Retention has removed the offsets before 5, and compaction has removed 7 and 9. */
const OFFSETS = [5, 6, 8];
const END = 10;

function recordAt(offset: number, { key = 'key', value = `job ${offset}` } = {}) {
  return { offset, timestampMs: 1, key: bytes(key), value: bytes(value), headers: [] };
}

function letterOf(record: ReturnType<typeof recordAt>, hasRecord = true): DeadLetter {
  const source = { topic: 'jobs', partition: 0, offset: record.offset };
  return { source, hasRecord, fingerprint: fingerprintOf(record) } as DeadLetter;
}

function source(error?: ErrorName) {
  const fetch = vi.fn(async ({ offset: from }: { offset: number }) => ({
    batches: OFFSETS.filter((offset) => offset >= from).map((offset) => {
      const builder = new BatchBuilder();
      builder.append(recordAt(offset));
      const batch = builder.finish();
      stampBatch(batch, offset, 1);
      return batch;
    }),
  }));
  const listOffsets = async ({ at }: { at: { kind: string } }) => {
    if (error !== undefined) throw new BrokerError(error);
    return { offset: at.kind === 'latest' ? END : OFFSETS[0] };
  };
  const records = new DeadLetterReader({ fetch, listOffsets } as unknown as Reader, undefined);
  const find = async (letter: DeadLetter) => {
    const original = await records.originalOf(letter);
    return typeof original === 'string' ? original : original.offset;
  };
  return { fetch, find };
}

test.each([
  ['an exact copy', letterOf(recordAt(6)), 6],
  ['a copy with a different value', letterOf(recordAt(6, { value: 'other' })), 'mismatched'],
  ['a copy with a different key', letterOf(recordAt(6, { key: 'other' })), 'mismatched'],
  ['a dead letter that includes no copy', letterOf(recordAt(6, { key: '', value: '' }), false), 6],
  ['an expired record', letterOf(recordAt(4)), 'gone'],
  ['a record that compaction has removed', letterOf(recordAt(7)), 'gone'],
  ['a record at the last offset that compaction has removed', letterOf(recordAt(END - 1)), 'gone'],
  ['an offset that the topic has not reached', letterOf(recordAt(END)), 'mismatched'],
])(
  "the lookup of a dead letter's original record returns the record, or reports it as gone or mismatched (case: %s)",
  async (_what, letter, expected) => {
    expect(await source().find(letter)).toBe(expected);
  },
);

test('the original records of several dead letters are read with a single fetch when they are looked up in offset order', async () => {
  const { fetch, find } = source();
  const found = [];
  for (const offset of [4, 5, 6, 6, 7, 8]) found.push(await find(letterOf(recordAt(offset))));
  expect(found).toEqual(['gone', 5, 6, 6, 'gone', 8]);
  expect(fetch).toHaveBeenCalledOnce();
  expect(await find(letterOf(recordAt(5)))).toBe(5);
});

test.each(['UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED'] as const)(
  'looking up a dead letter\'s original record returns "gone" if the fetch from the source topic fails with %s',
  async (error) => {
    expect(await source(error).find(letterOf(recordAt(6)))).toBe('gone');
  },
);

test.each([
  ['REQUEST_TIMED_OUT', true],
  ['TOPIC_AUTHORIZATION_FAILED', false],
] as const)(
  "error %s is rethrown if it occurs while fetching a dead letter's original record (the dead letter contains a copy of the record: %s)",
  async (errorName, hasRecord) => {
    await expect(source(errorName).find(letterOf(recordAt(6), hasRecord))).rejects.toMatchObject({
      errorName,
    });
  },
);
