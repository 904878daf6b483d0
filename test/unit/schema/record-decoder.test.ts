// Goal: schema ids are found wherever serializers put them, and lookups are bounded. Method: a fake registry and a fake clock.
import { expect, it } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import { protobufSchema } from '../../../src/nodejs/parse-proto-files.ts';
import { decodeNotice } from '../../../src/schema/decode-failure-message.ts';
import { RecordDecoder } from '../../../src/schema/record-decoder.ts';
import type { Schema, SchemaQuery } from '../../../src/schema/registry-schema-types.ts';

const bytes = (hex: string): Uint8Array => Buffer.from(hex, 'hex');
const withValue = (hex: string) => ({ key: null, value: bytes(hex), headers: [] });

function decoderWith(answer: () => Schema) {
  const state = { queries: [] as SchemaQuery[], nowMs: 0 };
  const decoder = new RecordDecoder({
    topic: 't',
    fetchSchema: async (query) => {
      state.queries.push(query);
      return answer();
    },
    monotonicMs: () => state.nowMs,
  });
  return { decoder, state };
}

it('the record decoder reads schema ids and Protobuf message indexes from record headers', async () => {
  const schema = protobufSchema(
    'syntax = "proto3"; message A { int32 a = 1; } message B { int32 b = 1; }',
    new Map(),
  );
  const { decoder, state } = decoderWith(() => schema);
  const headers = [
    { key: '__key_schema_id', value: bytes('000000000700') },
    { key: '__value_schema_id', value: bytes(`01${'ab'.repeat(16)}0202`) },
  ];
  const { decoded } = (await decoder.decode({ key: bytes(''), value: bytes('0805'), headers }))!;
  expect([decoded.key, decoded.value].map((json) => Buffer.from(json!).toString())).toEqual([
    '{"a":0}',
    '{"b":5}',
  ]);
  expect(state.queries).toEqual([
    { id: 7, subject: 't-key' },
    { id: 'abababab-abab-abab-abab-abababababab', subject: 't-value' },
  ]);
  expect(decoder.decode({ key: null, value: null, headers })).toBeUndefined();
});

it('the record decoder waits ten seconds after a schema registry failure before it queries the registry again', async () => {
  const { decoder, state } = decoderWith(() => {
    if (state.nowMs === 0) throw new BrokerError('INVALID_CONFIG', 'Denied \u001b[2J.');
    return { type: 'JSON' };
  });
  const failures = async (hex: string) => (await decoder.decode(withValue(hex)))!.failures;
  const [[first], [second]] = [await failures('000000000731'), await failures('000000000831')];
  expect(second!.cause).toBe(first!.cause);
  expect(decodeNotice({ partition: 0, offset: 0 }, first!)).toContain('Denied ?[2J.');
  state.nowMs = 10_000;
  expect(await failures('000000000731')).toEqual([]);
  expect(state.queries).toHaveLength(2);
});

it('the record decoder stops querying the schema registry after 1,000 unknown schema ids', async () => {
  const { decoder, state } = decoderWith(() => {
    throw new BrokerError('INVALID_REQUEST');
  });
  const counts = [];
  for (let id = 0; id < 1100; id += 1) {
    counts.push(
      (await decoder.decode(withValue(id.toString(16).padStart(10, '0'))))!.failures.length,
    );
  }
  expect(counts).toEqual([0, ...Array.from({ length: 1099 }, () => 1)]);
  expect(state.queries).toHaveLength(1000);
});

it('uses the schema id in a record header even if the value also starts with bytes that look like a schema id', async () => {
  const { decoder, state } = decoderWith(() => ({ type: 'AVRO', schemas: ['bytes'] }));
  const headers = [{ key: '__value_schema_id', value: bytes('0000000009') }];
  const { decoded } = (await decoder.decode({ ...withValue('000000000731'), headers }))!;
  expect(state.queries).toEqual([{ id: 9, subject: 't-value' }]);
  expect(Buffer.from(decoded.value!).toString()).toBe('"000000000731"');
});

it('the record decoder fetches a schema only once for records that are decoded concurrently, and decodes later records synchronously from its cache', async () => {
  const { decoder, state } = decoderWith(() => ({ type: 'JSON' }));
  const record = withValue('000000000731');
  const [first, second] = [decoder.decode(record), decoder.decode(record)];
  expect(await first).toEqual(await second);
  expect(decoder.decode(record)).toEqual({ decoded: { value: Uint8Array.of(0x31) }, failures: [] });
  expect(state.queries).toHaveLength(1);
});

it('the record decoder looks up a schema id once for the key subject and once for the value subject', async () => {
  const { decoder, state } = decoderWith(() => ({ type: 'JSON' }));
  const result = await decoder.decode({ ...withValue('000000000731'), key: bytes('00000000077b') });
  expect(state.queries.map(({ subject }) => subject)).toEqual(['t-key', 't-value']);
  // The malformed key does not keep the value from being decoded.
  expect(result!.decoded).toEqual({ value: Uint8Array.of(0x31) });
  expect(result!.failures).toMatchObject([
    { part: 'key', schemaId: 7, reason: 'Decoding failed: it is not JSON.' },
  ]);
});

it('the record decoder keeps decoding with cached schemas while it backs off after a schema registry failure', async () => {
  const { decoder, state } = decoderWith(() => {
    if (state.queries.length > 1) throw new BrokerError('REQUEST_TIMED_OUT');
    return { type: 'JSON' };
  });
  const failures = async (id: number) =>
    (await decoder.decode(withValue(`000000000${id}31`)))!.failures.length;
  expect([await failures(7), await failures(8)]).toEqual([0, 1]);
  state.nowMs = 9999;
  expect([await failures(7), await failures(8), await failures(9)]).toEqual([0, 1, 1]);
  expect(state.queries).toHaveLength(2);
});

it('the record decoder does not look up an unknown schema id again, but still looks up other ids', async () => {
  const { decoder, state } = decoderWith(() => {
    if (state.queries.at(-1)!.id === 7) throw new BrokerError('INVALID_REQUEST');
    return { type: 'JSON' };
  });
  await decoder.decode(withValue('000000000731'));
  expect((await decoder.decode(withValue('000000000831')))!.failures).toEqual([]);
  state.nowMs = 60_000;
  expect((await decoder.decode(withValue('000000000731')))!.failures).toHaveLength(1);
  expect(state.queries.map(({ id }) => id)).toEqual([7, 8]);
});

it('the record decoder reports no failure and stops requesting schemas if the brokers have no schema registry', async () => {
  const { decoder } = decoderWith(() => {
    throw new BrokerError('UNSUPPORTED_VERSION');
  });
  expect(await decoder.decode(withValue('000000000731'))).toEqual({ decoded: {}, failures: [] });
  expect(decoder.decode(withValue('000000000831'))).toBeUndefined();
});
