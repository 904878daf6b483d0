// Goal: the table-driven protobuf codec for browsers behaves like the generated protobuf code, and
// encodes messages to identical bytes.
// Method: each codec encodes random messages of every type, and the other codec decodes them.
import * as fc from 'fast-check';
import path from 'node:path';
import protobuf from 'protobufjs';
import { describe, expect, it } from 'vitest';
import type { CompactMessage } from '../../../src/protocol/minimal-protobuf/table-codec.ts';
import * as compact from '../../../src/protocol/minimal-protobuf/protobuf-runtime.ts';
import { flotilla as generatedCluster } from '../../../src/protocol/generated/cluster.js';
import { flotilla as compactCluster } from '../../../src/protocol/generated/cluster-table.ts';
import { flotilla as generatedFlotilla } from '../../../src/protocol/generated/flotilla.js';
import { flotilla as compactFlotilla } from '../../../src/protocol/generated/flotilla-table.ts';
import { flotilla as compactGroup } from '../../../src/protocol/generated/group-table.ts';
import { flotilla as generatedGroup } from '../../../src/protocol/generated/group.js';
import { flotilla as compactMetadata } from '../../../src/protocol/generated/metadata-table.ts';
import { flotilla as generatedMetadata } from '../../../src/protocol/generated/metadata.js';
import { flotilla as compactShare } from '../../../src/protocol/generated/share-table.ts';
import { flotilla as generatedShare } from '../../../src/protocol/generated/share.js';
import { flotilla as compactTransaction } from '../../../src/protocol/generated/transaction-table.ts';
import { flotilla as generatedTransaction } from '../../../src/protocol/generated/transaction.js';

const SOURCE = path.resolve(import.meta.dirname, '../../../src/protocol');
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

const SAFE = { min: Number.MIN_SAFE_INTEGER, max: Number.MAX_SAFE_INTEGER };

const FILES = [
  ['flotilla', 'flotilla.v1', compactFlotilla.v1, generatedFlotilla.v1],
  ['group', 'flotilla.group.v1', compactGroup.group.v1, generatedGroup.group.v1],
  ['cluster', 'flotilla.cluster.v1', compactCluster.cluster.v1, generatedCluster.cluster.v1],
  ['metadata', 'flotilla.metadata.v1', compactMetadata.metadata.v1, generatedMetadata.metadata.v1],
  ['share', 'flotilla.share.v1', compactShare.share.v1, generatedShare.share.v1],
  [
    'transaction',
    'flotilla.transaction.v1',
    compactTransaction.transaction.v1,
    generatedTransaction.transaction.v1,
  ],
] as const;

const SCALARS: Record<string, fc.Arbitrary<unknown>> = {
  uint32: fc.integer({ min: 0, max: 0xffff_ffff }),
  int32: fc.integer(),
  sint32: fc.integer(),
  uint64: fc.integer({ min: 0, max: SAFE.max }),
  int64: fc.integer(SAFE),
  sint64: fc.integer(SAFE),
  double: fc.double({ noNaN: true }),
  bool: fc.boolean(),
  string: fc.string({ unit: 'grapheme', maxLength: 20 }),
  bytes: fc.uint8Array({ maxLength: 300 }),
};

/**
 * Generates random messages of the given Protobuf type. In each `oneof`, at most one field has a
 * value.
 */
function arbitraryOf(type: protobuf.Type, depth = 0): fc.Arbitrary<Record<string, unknown>> {
  const fields = type.fieldsArray.map((field): [string, fc.Arbitrary<unknown>] => {
    const { name, resolvedType } = field;
    let one = SCALARS[field.type];
    if (resolvedType instanceof protobuf.Enum) one = fc.integer({ min: 0, max: 5 });
    if (resolvedType instanceof protobuf.Type) {
      one = depth > 3 ? fc.constant({}) : arbitraryOf(resolvedType, depth + 1);
    }
    if (field instanceof protobuf.MapField) one = fc.dictionary(SCALARS['string'] as never, one!);
    else if (field.repeated) one = fc.array(one!, { maxLength: 4 });
    return [name, one!];
  });
  const oneofs = type.oneofsArray.filter(({ fieldsArray }) => fieldsArray.length > 1);
  return fc.record(Object.fromEntries(fields), { requiredKeys: [] }).map((message) => {
    for (const { fieldsArray } of oneofs) {
      const set = fieldsArray.filter(({ name }) => name in message);
      for (const { name } of set.slice(1)) delete message[name];
    }
    return message;
  });
}

/**
 * Normalizes a message: fills in the default of every field, and treats all byte array classes
 * alike.
 */
function seen(type: protobuf.Type, message: object): unknown {
  const values = message as Record<string, unknown>;
  const entries = type.fieldsArray.map((field) => {
    const { name, resolvedType } = field;
    const value = values[name];
    const plain = (one: unknown): unknown => {
      if (one instanceof Uint8Array) return [...one];
      if (resolvedType instanceof protobuf.Type && one !== null) return seen(resolvedType, one!);
      return one;
    };
    if (field instanceof protobuf.MapField) return [name, { ...(value as object) }];
    return [name, Array.isArray(value) ? value.map(plain) : plain(value)];
  });
  const choices = type.oneofsArray
    .filter(({ fieldsArray }) => fieldsArray.length > 1)
    .map(({ name }) => [name, values[name]]);
  return Object.fromEntries([...entries, ...choices]);
}

describe.each(FILES)('%s.proto', (file, namespace, tables, generated) => {
  const root = new protobuf.Root().loadSync(path.join(SOURCE, `${file}.proto`)).resolveAll();
  const types = (root.lookup(namespace) as protobuf.Namespace).nestedArray;
  const messages = types.filter((type) => type instanceof protobuf.Type);

  it.each(messages.map((type) => [type.name, type] as const))(
    'message %s is encoded and decoded the same way by the table-driven codec and by the generated code',
    async (name, type) => {
      const table = tables[name]!;
      const code = (generated as unknown as Record<string, CompactMessage>)[name]!;
      await fc.assert(
        fc.property(arbitraryOf(type), (message) => {
          const theirs = code.encode(message).finish();
          const ours = table.encode(message).finish();
          expect(Buffer.compare(ours, theirs)).toBe(0);
          expect(seen(type, table.decode(theirs))).toEqual(seen(type, code.decode(ours)));
        }),
        { numRuns: 30 },
      );
    },
  );
});

describe('when the table-driven decoder gets invalid or unusual input', () => {
  it('it either decodes random bytes or throws a RangeError, and never throws any other error', async () => {
    const table = compactFlotilla.v1['ServerFrame']!;
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        try {
          table.decode(bytes);
        } catch (error) {
          expect(error).toBeInstanceOf(RangeError);
        }
      }),
      { numRuns: 2000 },
    );
  });

  it.each([
    ['a varint of 11 bytes', [0x08, ...Array<number>(10).fill(0xff), 1], 'longer than 10'],
    ['a truncated field', [0x12, 0x7f, 1], 'cut off'],
    ['the field number 0', [0x00], 'number 0'],
    ['the deprecated group wire type', [0x0b], 'wire type 3'],
  ])(
    'it rejects malformed input with a specific error message (here the input contains %s)',
    (_, bytes, text) => {
      const table = compactFlotilla.v1['ServerFrame']!;
      expect(() => table.decode(new Uint8Array(bytes))).toThrow(text);
    },
  );

  it.each([
    ['a string that is not valid UTF-8', [0x0a, 2, 0xc3, 0x28]],
    ['a length that is encoded in 10 bytes', [0x0a, ...Array<number>(9).fill(0x80), 0]],
    ['a tag that is encoded in 6 bytes', [0x8a, 0x80, 0x80, 0x80, 0x80, 0x00, 0]],
  ])('it rejects the same malformed input as the generated protobuf code (here %s)', (_, bytes) => {
    const source = Uint8Array.from(bytes);
    expect(() => generatedFlotilla.v1.DeleteTopicRequest.decode(source)).toThrow();
    expect(() => compactFlotilla.v1['DeleteTopicRequest']!.decode(source)).toThrow(RangeError);
  });

  it.each([
    [
      'the second occurrence of a message field is merged into the first',
      [0x08, 1, 0x92, 1, 2, 0x08, 1, 0x92, 1, 2, 0x10, 2],
    ],
    ['the last field of a oneof wins', [0x08, 1, 0x3a, 2, 0x08, 1, 0x22, 0]],
  ])('it matches the generated protobuf decoder on a field that occurs twice (%s)', (_, bytes) => {
    const source = Uint8Array.from(bytes);
    const theirs = generatedFlotilla.v1.ClientFrame.decode(source);
    const ours = compactFlotilla.v1['ClientFrame']!.decode(source);
    const written = compactFlotilla.v1['ClientFrame']!.encode(ours).finish();
    expect(hexOf(written)).toBe(hexOf(generatedFlotilla.v1.ClientFrame.encode(theirs).finish()));
  });

  it('a 64-bit number beyond 2^53 - 1 is rejected', () => {
    const bytes = compact.Writer.create().uint64(SAFE.max).finish();
    expect(new compact.Reader(bytes).uint64()).toBe(SAFE.max);
    const beyond = new Uint8Array([...Array<number>(7).fill(0x80), 0x10]);
    expect(() => new compact.Reader(beyond).uint64()).toThrow('out of range');
  });
});

it('a decoded string keeps its leading byte order mark, as it does with the generated protobuf code', () => {
  const written = generatedFlotilla.v1.DeleteTopicRequest.encode({ name: '\ufeffa' }).finish();
  const read = compactFlotilla.v1['DeleteTopicRequest']!.decode(new compact.Reader(written));
  expect(read).toMatchObject({ name: '\ufeffa' });
});
