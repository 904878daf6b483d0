// Goal: a WebSocket message is sent in only a few fragments, and chunks that are adjacent in memory
// are joined without copying.
// Method: a buffer is split into random chunks, using fixed seeds. Some chunks are dropped or
// replaced by copies, so that not all of them are adjacent.
import { expect, test } from 'vitest';
import { toFragments } from '../../../src/websocket/ws-connection.ts';
import { coalesce } from '../../../src/transport/coalesce-chunks.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';

const BYTES = 300_000;
const WHOLE = Uint8Array.from({ length: BYTES }, (_, i) => i % 251);

test('combining buffers into WebSocket fragments preserves their bytes', () => {
  for (let seed = 0; seed < 50; seed += 1) {
    const random = new SimRandom(seed, 'fragments');
    const chunks: Uint8Array[] = [];
    for (let at = 0; at < BYTES;) {
      const end = Math.min(BYTES, at + random.integer(1, random.chance(0.5) ? 500 : 40_000));
      const chunk = WHOLE.subarray(at, end);
      if (random.chance(0.9)) chunks.push(random.chance(0.8) ? chunk : chunk.slice());
      at = end;
    }
    for (const pieces of [toFragments(chunks), coalesce(chunks)]) {
      expect(Buffer.concat(pieces).equals(Buffer.concat(chunks))).toBe(true);
      expect(pieces.length).toBeLessThanOrEqual(chunks.length);
    }
  }
});

test('the batches of one log read are sent as one WebSocket fragment without being copied', () => {
  const read = new Uint8Array(100_000);
  const batches = Array.from({ length: 100 }, (_, i) => read.subarray(i * 900, (i + 1) * 900));
  const [header, records, ...more] = toFragments([new Uint8Array(20), ...batches]);
  expect(more).toEqual([]);
  expect(header).toHaveLength(20);
  expect(records!.buffer).toBe(read.buffer);
  expect(records).toHaveLength(90_000);
});
