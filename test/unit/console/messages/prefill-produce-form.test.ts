// Goal: a record that is resent from the console is identical to the original, except for the
// fields that the user edited.
// Method: the tests use values that an HTML form could easily corrupt, such as CRLF line endings
// and binary data.
import { expect, it } from 'vitest';
import { draftOf, recordToResend } from '../../../../src/console/messages/prefill-produce-form.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const asTyped = (text: string): string => text.replaceAll('\r\n', '\n');

it.each([
  ['text', bytes('k'), bytes('a\r\nb')],
  ['json', bytes('k'), bytes('{"n":9007199254740993}')],
  ['base64', new Uint8Array([0, 255]), new Uint8Array([0, 255])],
  ['null', null, null],
  ['same', new Uint8Array(), new Uint8Array(300_000)],
])(
  'a resent record with a value in the format %s is identical to the original',
  (format, key, value) => {
    const headers = [
      { key: 'trace', value: bytes('t-1') },
      { key: 'with: colon', value: bytes('a') },
      { key: 'space', value: bytes(' a') },
      { key: 'null', value: null },
      { key: 'twice', value: bytes('1') },
      { key: 'twice', value: bytes('2') },
    ];
    const draft = draftOf({ key, value, headers });
    const { fields } = draft;
    expect([fields.format, fields.headers]).toEqual([format, 'trace: t-1\ntwice: 1\ntwice: 2']);
    const unchanged = { ...fields, value: asTyped(fields.value) };
    expect(recordToResend(unchanged, draft)).toEqual({ key, value, headers });
    const other = { ...unchanged, key: 'Yg==', headers: 'new: 1' };
    expect(recordToResend(other, draft)).toEqual({
      key: fields.keyFormat === 'base64' ? bytes('b') : 'Yg==',
      value,
      headers: [{ key: 'new', value: bytes('1') }, ...headers.slice(1, 4)],
    });
  },
);

it('resending a record from the console uses the value that the user edited in the form', () => {
  const draft = draftOf({ key: null, value: bytes('a'), headers: [] });
  expect(recordToResend({ ...draft.fields, value: 'b' }, draft)).toMatchObject({ value: 'b' });
  expect(recordToResend({ ...draft.fields, format: 'null' }, draft)).toMatchObject({ value: null });
  expect(recordToResend({ ...draft.fields, format: 'same', value: 'b' }, draft)).toMatchObject({
    value: bytes('a'),
  });
});
