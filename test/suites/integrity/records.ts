/** A record's value: a CRC-32C of the rest, its topic's number, its sequence number, and random bytes. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { crc32c } from '../../../src/base/crc32c.ts';
import type { SimRandom } from '../../../src/sim/sim-random.ts';

export const HEADER_BYTES = 12;
const NOISE = randomBytes(4 * 1024 * 1024);

export function encodeValue(
  topicNumber: number,
  sequence: number,
  bytes: number,
  random: SimRandom,
): Buffer {
  const from = random.integer(0, NOISE.length - bytes);
  const value = Buffer.from(NOISE.subarray(from, from + bytes));
  value.writeUInt32BE(topicNumber, 4);
  value.writeUInt32BE(sequence, 8);
  value.writeUInt32BE(crc32c(value.subarray(4)), 0);
  return value;
}

/** Returns the sequence number. Throws if the value is corrupt, or belongs to another topic. */
export function decodeValue(topicNumber: number, value: Buffer | null): number {
  assert.ok(value !== null && value.length >= HEADER_BYTES, 'the value is cut off');
  assert.equal(value.readUInt32BE(0), crc32c(value.subarray(4)), 'the checksum is wrong');
  assert.equal(value.readUInt32BE(4), topicNumber, 'the record belongs to another topic');
  return value.readUInt32BE(8);
}
