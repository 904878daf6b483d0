// Goal: the produce form builds exactly the message that the user typed. Method: examples.
import { expect, it } from 'vitest';
import {
  partitionFor,
  recordFrom,
  type MessageFields,
} from '../../../../src/console/messages/new-message.ts';

const FIELDS: MessageFields = { key: '', format: 'text', value: '', headers: '' };
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

it.each([
  [{}, { key: null, value: '', headers: [] }],
  [
    { key: 'a', value: ' b ' },
    { key: 'a', value: ' b ', headers: [] },
  ],
  [
    { format: 'null' as const, value: 'left over' },
    { key: null, value: null, headers: [] },
  ],
  [{ format: 'base64' as const, value: 'AP8=' }, { value: new Uint8Array([0, 255]) }],
  [
    { format: 'json' as const, value: '{"id":9007199254740993}' },
    { value: '{"id":9007199254740993}' },
  ],
  [
    { headers: 'trace: a:b\n\nempty:' },
    {
      headers: [
        { key: 'trace', value: bytes('a:b') },
        { key: 'empty', value: bytes('') },
      ],
    },
  ],
])(
  'the console builds the expected record from the fields of the produce form (%j)',
  (fields, wanted) => {
    expect(recordFrom({ ...FIELDS, ...fields })).toMatchObject(wanted);
  },
);

it.each([
  [{ format: 'json' as const, value: '{\n"a": x}' }, 'This is not JSON: see line 2.'],
  [{ format: 'json' as const, value: '{"a"}' }, 'This is not JSON.'],
  [{ format: 'base64' as const, value: '***' }, 'This is not Base64.'],
  [{ headers: 'a: b\nno name' }, 'Line 2 has no name. Write it as trace: abc'],
])(
  'the console rejects invalid input in the produce form with an explanation (%j)',
  (fields, message) => {
    expect(() => recordFrom({ ...FIELDS, ...fields })).toThrow(message);
  },
);

it('the console assigns a key to the same partition as the clients do', () => {
  expect([partitionFor('order-17', 12), partitionFor('a', 12)]).toMatchInlineSnapshot(`
    [
      9,
      4,
    ]
  `);
  expect(partitionFor(null, 3)).toBeLessThan(3);
});
