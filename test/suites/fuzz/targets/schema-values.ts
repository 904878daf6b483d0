/**
 * Fuzzes the decoding of Avro and Protobuf record values. The console and the `consume` command
 * decode these values, and any producer can put arbitrary bytes in them.
 */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import { protobufSchema } from '../../../../src/nodejs/parse-proto-files.ts';
import { showRegistered } from '../../../../src/schema/registered-value.ts';
import type { AvroSchema, Schema } from '../../../../src/schema/registry-schema-types.ts';
import { seedOf } from '../seed.ts';
import { accepted, refused, type Target } from '../target.ts';

const AVRO: AvroSchema = {
  type: 'AVRO',
  schemas: [
    {
      type: 'record',
      name: 'Node',
      fields: [
        { name: 'name', type: 'string' },
        { name: 'counts', type: { type: 'map', values: 'long' } },
        { name: 'nothing', type: { type: 'array', items: 'null' } },
        { name: 'price', type: { type: 'bytes', logicalType: 'decimal', scale: 2 } },
        { name: 'next', type: ['null', 'Node'] },
      ],
    },
  ],
};
const LOGICAL_TYPES: AvroSchema = {
  type: 'AVRO',
  schemas: [
    {
      type: 'array',
      items: [
        { type: 'int', logicalType: 'date' },
        { type: 'long', logicalType: 'timestamp-micros' },
        { type: 'bytes', logicalType: 'big-decimal' },
        { type: 'fixed', name: 'Span', size: 12, logicalType: 'duration' },
        {
          type: 'record',
          name: 'Locked',
          fields: [{ name: 'at', type: { type: 'int', logicalType: 'time-millis' } }],
        },
        { type: 'record', name: 'Unlocked', fields: [{ name: 'force', type: 'float' }] },
      ],
    },
  ],
};
const IMPORTS = ['any', 'duration', 'field_mask', 'struct', 'timestamp', 'wrappers']
  .map((name) => `import "google/protobuf/${name}.proto";`)
  .join(' ');
const PROTO = `syntax = "proto3"; package google.protobuf; ${IMPORTS} import "confluent/type/decimal.proto";
  message Node { option (o) = { sub: <a: "z"> }; string name = 1; map<string, int64> counts = 2; repeated sint32 sizes = 3;
    Node next = 4; Kind kind = 5; fixed64 stamp = 6; enum Kind { A = 0; B = 1; } // comment
    oneof known { Any any = 7; Timestamp at = 8; Duration span = 9; Value data = 10; FieldMask mask = 11; FloatValue f = 12; }
    confluent.type.Decimal price = 13; other.Missing missing = 14; message First { int32 n = 1; } message Second { string s = 1; } }`;
const PROTOBUF = protobufSchema(PROTO, new Map());

const HEADER = '0000000007';
const NODE = `${HEADER}000a02746512050a016110051a0302040622040a0261622801`;
const hexOf = (text: string): string => Buffer.from(text).toString('hex');

/** Decodes the bytes to JSON. Returns undefined if the decoder rejects them as malformed. */
function jsonOf(bytes: Uint8Array, schema: Schema, idHeader?: Uint8Array): string | undefined {
  try {
    return showRegistered(bytes, schema, idHeader);
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

function outcomeOf(shown: readonly (string | undefined)[]): ReturnType<typeof accepted> {
  const texts = shown.map((json) => (json === undefined ? '' : typeof JSON.parse(json)));
  const sizes = shown.map((json = '') => Math.min(json.length >> 4, 20));
  const feature = `${texts.join(' ')} ${sizes.join(' ')}`;
  return shown.some((json) => json !== undefined) ? accepted(feature) : refused(feature);
}

export const schemaValue: Target = {
  name: 'schema-value',
  what: 'showRegistered with Avro and Protobuf values: it returns JSON or explains why it cannot',
  refusals: [],
  weight: 10,
  inputBytesMax: 3000,
  seeds: () =>
    [
      `${HEADER}047465020261040002000404d2020474650202610400000000`,
      `${HEADER}0c0002020204080404d2040601000000020000000300000008020a85eb9f4100`,
      NODE,
      `${HEADER}00230a0161246a060a0204d218027002420408051007`,
      `${HEADER}003a210a192f${hexOf('google.protobuf.Duration')}120408051007`,
      `${HEADER}00520d2a0b0a090a0161120432020a005a050a03615f62`,
      `${HEADER}0400020a0161`,
    ].map((hex) => seedOf(Buffer.from(hex, 'hex'))),
  run: (input) =>
    outcomeOf([
      ...[AVRO, LOGICAL_TYPES, PROTOBUF].map((schema) => jsonOf(input, schema)),
      jsonOf(input.subarray(HEADER.length / 2 + 1), PROTOBUF, input),
    ]),
};

export const schemaText: Target = {
  name: 'schema-text',
  what: 'showRegistered with a mutated Avro or Protobuf schema: it returns JSON or explains why it cannot',
  refusals: [],
  weight: 3,
  inputBytesMax: 3000,
  seeds: () =>
    [PROTO, ...[AVRO, LOGICAL_TYPES].map(({ schemas }) => JSON.stringify(schemas[0]))].map((text) =>
      seedOf(Buffer.from(text)),
    ),
  run: (input) => {
    const text = Buffer.from(input).toString();
    let schema: Schema;
    try {
      schema = text.startsWith('{')
        ? { type: 'AVRO', schemas: [JSON.parse(text) as string] }
        : protobufSchema(text, new Map());
    } catch {
      // Any exception is acceptable here, because the broker reports every parser exception as an
      // invalid schema.
      return refused('schema');
    }
    const values = [NODE, `${HEADER}040002020200`, `${HEADER}047465020261040002000404d200`];
    return outcomeOf(values.map((hex) => jsonOf(Buffer.from(hex, 'hex'), schema)));
  },
};
