/**
 * Defines the format of the records that each client under test is given to produce, and the format
 * in which the client reports what it has consumed. Both are JSON lines, so that clients in other
 * languages need no Flotilla code. test/suites/interop/python/lines.py implements the same formats.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { SeededRandom } from '../../../src/base/seeded-random.ts';

export type Bytes = Buffer | null;

export interface InteropRecord {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly headers: readonly (readonly [string, Bytes])[];
  readonly timestampMs: number;
}

/**
 * A record as a client reports it after reading. The fields are the offset, timestamp, key, value
 * and headers. Byte values are converted to text by `shownBytes`.
 */
export interface Shown {
  readonly o: number;
  readonly t: number;
  readonly k: string | null;
  readonly v: string | null;
  readonly h: readonly (readonly [string, string | null])[];
}

const LARGE_BYTES = 1024;
const FIRST_MS = 1_700_000_000_000;

/** Returns the bytes as Base64. For more than `LARGE_BYTES`, returns only their length and hash. */
export function shownBytes(bytes: Uint8Array | null | undefined): string | null {
  if (bytes === null || bytes === undefined) return null;
  if (bytes.length <= LARGE_BYTES) return Buffer.from(bytes).toString('base64');
  return `sha256:${bytes.length}:${createHash('sha256').update(bytes).digest('hex')}`;
}

export function shown(offset: number, record: InteropRecord): Shown {
  return {
    o: offset,
    t: record.timestampMs,
    k: shownBytes(record.key),
    v: shownBytes(record.value),
    h: record.headers.map(([name, value]) => [name, shownBytes(value)]),
  };
}

export function hashOf(records: readonly Shown[]): string {
  const hash = createHash('sha256');
  for (const { o, t, k, v, h } of records) hash.update(`${JSON.stringify([o, t, k, v, h])}\n`);
  return hash.digest('hex').slice(0, 12);
}

/**
 * Describes the first difference between the expected records and the records that were read.
 * Returns undefined if they match.
 */
export function difference(
  expected: readonly Shown[],
  found: readonly Shown[],
): string | undefined {
  for (const [at, wanted] of expected.entries()) {
    const one = found[at];
    if (one === undefined) return `${found.length} of ${expected.length} records`;
    for (const field of ['o', 't', 'k', 'v', 'h'] as const) {
      const [a, b] = [JSON.stringify(wanted[field]), JSON.stringify(one[field])];
      if (a !== b) return `record ${at}, ${field}: ${a.slice(0, 60)} sent, ${b.slice(0, 60)} read`;
    }
  }
  if (found.length > expected.length)
    return `${found.length} records instead of ${expected.length}`;
  return undefined;
}

export function writeCorpus(path: string, records: readonly InteropRecord[]): void {
  const base64 = (bytes: Bytes) => (bytes === null ? null : bytes.toString('base64'));
  const lines = records.map((record) =>
    JSON.stringify({
      t: record.timestampMs,
      k: base64(record.key),
      v: base64(record.value),
      h: record.headers.map(([name, value]) => [name, base64(value)]),
    }),
  );
  writeFileSync(path, `${lines.join('\n')}\n`);
}

export function readCorpus(path: string): InteropRecord[] {
  const bytes = (text: string | null): Bytes =>
    text === null ? null : Buffer.from(text, 'base64');
  return readFileSync(path, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => {
      const { t, k, v, h } = JSON.parse(line) as Omit<Shown, 'o'>;
      return {
        timestampMs: t,
        key: bytes(k),
        value: bytes(v),
        headers: h.map(([name, value]): [string, Bytes] => [name, bytes(value)]),
      };
    });
}

/**
 * The kinds of test records, such as those with a null key or with headers. Records of the same
 * kind are consecutive, because kcat has to be run separately for each kind.
 */
const SHAPES: readonly { count: number; shape: Partial<InteropRecord> }[] = [
  { count: 300, shape: {} },
  { count: 150, shape: { key: null } },
  { count: 100, shape: { value: null } },
  { count: 100, shape: { value: Buffer.alloc(0) } },
  { count: 50, shape: { key: Buffer.alloc(0) } },
  {
    count: 150,
    shape: {
      headers: [
        ['trace', Buffer.from('7f3a')],
        ['größe', Buffer.from('5 µm')],
        ['empty', Buffer.alloc(0)],
      ],
    },
  },
  {
    count: 99,
    shape: {
      headers: [
        ['again', Buffer.from('1')],
        ['other', Buffer.from('x')],
        ['again', Buffer.from('2')],
      ],
    },
  },
  { count: 50, shape: { headers: [['nothing', null]] } },
];

/**
 * Returns 1,000 records with random binary values. Some have a null or empty key or value, and some
 * have headers. The last record has a 900,000-byte value that cannot be compressed.
 */
export function mixedRecords(): InteropRecord[] {
  const random = new SeededRandom(20_240_229);
  const bytes = (length: number): Buffer => {
    const all = Buffer.alloc(length);
    for (let at = 0; at < length; at += 1) all[at] = random.uint32();
    return all;
  };
  const records: InteropRecord[] = [];
  const add = (record: Partial<InteropRecord>): void => {
    // Timestamps increase by 7 ms per record, but every 50th record is out of order.
    const timestampMs = FIRST_MS + records.length * 7 - (records.length % 50 === 49 ? 123 : 0);
    const key = Buffer.from(`key-${records.length}`);
    const value = bytes(1 + (random.uint32() % 200));
    records.push({ key, value, headers: [], timestampMs, ...record });
  };
  for (const { count, shape } of SHAPES) for (let at = 0; at < count; at += 1) add(shape);
  add({ value: bytes(900_000) });
  return records;
}

/**
 * Returns records with the values `value-0`, `value-1` and so on. Their timestamps are `stepMs`
 * apart.
 */
export function numberedRecords(count: number, firstMs = FIRST_MS, stepMs = 10): InteropRecord[] {
  return Array.from({ length: count }, (_, at) => ({
    key: Buffer.from(String(at)),
    value: Buffer.from(`value-${at}`),
    headers: [],
    timestampMs: firstMs + at * stepMs,
  }));
}
