// Goal: `BackwardWriter`, which fills its buffer from back to front, produces the same bytes as
// protobufjs.
// Method: encode integers of every bit length, nested messages, and a message that is larger than
// the initial buffer.
import { expect, test } from 'vitest';
import { BackwardWriter } from '../../../src/protocol/backward-writer.ts';
import { Reader, Writer } from '../../../src/protocol/protobuf-runtime.js';

test('unsigned integers of up to 53 bits are encoded to the same bytes as with protobufjs', () => {
  const writer = new BackwardWriter();
  for (let bits = 0; bits <= 53; bits += 1) {
    for (const value of [2 ** bits - 1, Math.min(2 ** bits, Number.MAX_SAFE_INTEGER)]) {
      writer.uint(8, value);
      const bytes = writer.finish();
      const expected =
        value === 0 ? new Uint8Array() : Writer.create().uint32(8).uint64(value).finish();
      expect([...bytes], String(value)).toEqual([...expected]);
    }
  }
});

test('nested messages are written correctly while the buffer grows', () => {
  const writer = new BackwardWriter();
  const content = new Uint8Array(10_000).fill(7);
  const outer = writer.length;
  writer.bytes(0x12, content);
  const inner = writer.length;
  writer.uint(8, 300);
  writer.message(0x0a, inner);
  writer.message(0x22, outer);
  const bytes = writer.finish(3);
  const reader = new Reader(bytes.subarray(3));
  expect([reader.tag(), reader.size()]).toEqual([0x22, bytes.length - reader.pos - 3]);
  expect([reader.tag(), reader.size(), reader.tag(), reader.uint32()]).toEqual([0x0a, 3, 8, 300]);
  expect([reader.tag(), reader.size()]).toEqual([0x12, content.length]);
  expect(bytes.subarray(3 + reader.pos)).toEqual(content);
  expect(writer.length).toBe(0);
});
