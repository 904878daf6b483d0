// Goal: schema ids are found wherever serializers put them, and lookups are bounded. Method: a fake registry and a fake clock.
import { expect, it } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import { protobufSchema } from '../../../src/nodejs/protobuf-schema.ts';
import { decodeNotice } from '../../../src/schema/decode-notice.ts';
import { RecordDecoder } from '../../../src/schema/record-decoder.ts';
import type { Schema, SchemaQuery } from '../../../src/schema/schema.ts';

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

it('reads ids and message indexes from headers', async () => {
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

it('asks again ten seconds after the registry has failed', async () => {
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

it('looks up a bounded number of ids, and does not report small integers', async () => {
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
