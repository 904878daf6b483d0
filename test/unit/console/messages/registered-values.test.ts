// Goal: the console decodes record values with their schemas, explains any failure to decode, and
// reports the size of the original bytes.
// Method: a fake schema registry that records its lookups.
import { expect, it } from 'vitest';
import { matcherOf } from '../../../../src/console/messages/filter/match-filter.ts';
import { parseFilter } from '../../../../src/console/messages/filter/parse-filter.ts';
import { rowOf } from '../../../../src/console/messages/reader/read-record.ts';
import { RegisteredValues } from '../../../../src/console/messages/reader/registered-values.ts';
import { BrokerError, type ErrorName } from '../../../../src/model/errors.ts';

const TEA = {
  partition: 0,
  offset: 4,
  timestampMs: 0,
  headers: [],
  key: null,
  value: Uint8Array.from([0, 0, 0, 0, 7, 6, 116, 101, 97]),
};

function registryWith(answer: ErrorName | 'found') {
  const asked: unknown[] = [];
  const notices = new Set<string>();
  const values = new RegisteredValues({
    fetchSchema: async ({ id }) => {
      asked.push(id);
      if (answer === 'found') return { type: 'AVRO', schemas: ['string'] };
      throw new BrokerError(answer, 'The reason.');
    },
    notify: ({ text }) => notices.add(text),
  });
  return { asked, notices, values };
}

it('the console fetches a schema only once for many records, and retains the original bytes next to the decoded value', async () => {
  const { asked, values } = registryWith('found');
  const [shown] = await values.show('t', [TEA, TEA]);
  expect(new TextDecoder().decode(shown!.value)).toBe('"tea"');
  expect(shown!.sent).toEqual({ key: null, value: TEA.value });
  await values.show('t', [TEA, { ...TEA, value: new Uint8Array([1]) }]);
  expect(asked).toEqual([7]);
});

it('for a value that was decoded with a schema, the console uses the size of the original bytes, both in the record list and in size filters', () => {
  const decoded = { ...TEA, value: new TextEncoder().encode('"tea"'), sent: TEA };
  expect(matcherOf(parseFilter('size = 9', 0))!(decoded)).toBe(true);
  expect(rowOf(decoded).valueBytes).toBe(9);
});

it.each(['UNSUPPORTED_VERSION', 'REQUEST_TIMED_OUT', 'INVALID_REQUEST', 'INVALID_CONFIG'] as const)(
  'the console shows the raw bytes if a schema lookup fails, and does not retry the lookup immediately (error: %s)',
  async (name) => {
    const { asked, notices, values } = registryWith(name);
    const raw = name === 'UNSUPPORTED_VERSION' ? TEA : { ...TEA, undecoded: ['value'] };
    expect(await values.show('t', [TEA])).toEqual([raw]);
    expect(await values.show('t', [TEA])).toEqual([raw]);
    expect(asked).toEqual([7]);
    const notice = 'The value at offset 4 of partition 0 (schema 7) is not decoded. The reason.';
    expect([...notices]).toEqual(name === 'UNSUPPORTED_VERSION' ? [] : [notice]);
  },
);

it('the console does not reuse the schemas of one topic for another topic', async () => {
  const { asked, values } = registryWith('found');
  for (const topic of ['a', 'a', 'b']) await values.show(topic, [TEA]);
  expect(asked).toEqual([7, 7]);
});

it("the console decodes a record's key with its schema even if the value has no schema", async () => {
  const sent = { key: TEA.value, value: Uint8Array.of(1) };
  const [shown] = await registryWith('found').values.show('t', [{ ...TEA, ...sent }]);
  expect(shown).toMatchObject({ key: new TextEncoder().encode('"tea"'), value: sent.value, sent });
});
