// Goal: the key map never loses a key or confuses two keys, and reports when it is full.
import { expect, it } from 'vitest';
import { SipHash } from '../../../src/base/sip-hash.ts';
import { KEY_BYTES, keysIn, OffsetMap } from '../../../src/partition/compaction/offset-map.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';

const hash = new SipHash(new SimRandom(5, 'hash').bytes(16));
const keyOf = (n: number): Uint8Array => new TextEncoder().encode(`key ${n}`);

it('the compaction offset map keeps the newest offset of each key until the map is full', () => {
  const keysMax = keysIn(1000 * KEY_BYTES);
  expect(keysMax).toBe(900);
  const map = new OffsetMap(keysMax, hash);
  const random = new SimRandom(6, 'keys');
  const model = new Map<number, number>();
  for (let offset = 2 ** 40; ; offset += 1) {
    const n = random.integer(0, 2000);
    const key = keyOf(n);
    const hasRoom = map.set(key, 0, key.length, offset);
    expect(hasRoom).toBe(model.has(n) || model.size < keysMax);
    if (!hasRoom) break;
    model.set(n, offset);
  }
  for (let n = 0; n <= 2000; n += 1) {
    const key = keyOf(n);
    expect(map.get(key, 0, key.length)).toBe(model.get(n));
  }
});

it('a compaction offset map with room for one key stores the first key and rejects the second', () => {
  const map = new OffsetMap(keysIn(1), hash);
  const key = Uint8Array.of(1, 2, 3);
  expect([map.get(key, 0, 3), map.set(key, 0, 3, 0), map.set(key, 0, 2, 1)]).toEqual([
    ...[undefined, true, false],
  ]);
  expect([map.get(key, 0, 3), map.get(key, 0, 2)]).toEqual([0, undefined]);
});

it('the compaction offset map knows a range as superseded only if every key in it has a newer offset', () => {
  const from = 2 ** 40;
  const map = new OffsetMap(10, hash, { from, to: from + 100 });
  for (let n = 0; n < 100; n += 1) {
    const key = keyOf(n === 20 ? 9 : n % 5);
    map.set(key, 0, key.length, from + n);
  }
  const isSuperseded = (first: number, end: number) => map.isSuperseded(from + first, from + end);
  expect([isSuperseded(0, 20), isSuperseded(21, 80)]).toEqual([true, true]);
  // The last range lies beyond the bits that a map of this size has.
  expect([isSuperseded(15, 21), isSuperseded(-1, 3), isSuperseded(80, 85)]).toEqual([
    false,
    false,
    false,
  ]);
});
