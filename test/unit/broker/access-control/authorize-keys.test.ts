// Goal: a client that is restricted to certain record keys receives all records with those keys.
// The filtering stays cheap for the broker even with many such clients.
//
// Method: filter the same fetch result for each client.
import { gunzipSync, gzipSync } from 'node:zlib';
import { beforeEach, expect, it } from 'vitest';
import type { Access } from '../../../../src/broker/access-control/authorizer-types.ts';
import {
  checkWholeRead,
  checkWrite,
  fetchAllowed,
} from '../../../../src/broker/access-control/authorize-keys.ts';
import type { AllowedKeys } from '../../../../src/model/token-permission-restrictions.ts';
import { installCodec } from '../../../../src/record/compression.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../../src/record/iterate-records.ts';
import { installRecordCodecs } from '../../../../src/nodejs/compression-codecs.ts';
import { fetchResult } from '../../gateway/broker.ts';

const CLIENTS = 1000;
const REQUEST = {
  topic: 'orders',
  partition: 0,
  offset: 0,
  bytesMin: 0,
  bytesMax: 1,
  waitMsMax: 0,
};
const GZIP = 1;

beforeEach(() => installRecordCodecs());

function accessTo(allowed: AllowedKeys): Access {
  return {
    check: () => undefined,
    allows: () => true,
    changed: () => undefined,
    allowedKeys: () => allowed,
    version: undefined,
  };
}

/**
 * Builds a gzip batch with one record for each of the test's clients. The record for client N has
 * the key `customer-N/order`.
 */
function batchAt(offset: number, valueBytes = 10): Uint8Array {
  const compress = (bytes: Uint8Array): Uint8Array => gzipSync(bytes);
  installCodec(GZIP, { compress, decompress: (bytes) => gunzipSync(bytes) });
  const builder = new BatchBuilder({ compression: GZIP });
  for (let client = 0; client < CLIENTS; client += 1) {
    const key = new TextEncoder().encode(`customer-${client}/order`);
    builder.append({ key, value: new Uint8Array(valueBytes), timestampMs: 1000 });
  }
  installRecordCodecs();
  const batch = builder.finish();
  stampBatch(batch, offset, 1);
  return batch;
}

async function offsetsFor(client: number, batches: readonly Uint8Array[]): Promise<number[]> {
  const fetch = () => Promise.resolve(fetchResult(batches));
  const access = accessTo({ prefixes: [`customer-${client}/`], exact: [] });
  const { batches: allowed } = await fetchAllowed(access, REQUEST, fetch);
  return allowed.flatMap((batch) => [...iterateRecords(batch)].map(({ offset }) => offset));
}

it('a token that grants access to one exact record key can neither read nor write longer keys that start with it', async () => {
  const access = accessTo({ prefixes: [], exact: ['customer-7/order', 'customer-'] });
  const records = batchAt(0);
  const { batches } = await fetchAllowed(access, REQUEST, async () => fetchResult([records]));
  expect([...iterateRecords(batches[0]!)].map(({ offset }) => offset)).toEqual([7]);
  const write = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 0 } as const;
  expect(() => checkWrite(access, { ...write, records: batches[0]! })).not.toThrow();
  expect(() => checkWrite(access, { ...write, records })).toThrow(
    'This token is for keys of orders that equal customer-7/order or customer-.',
  );
  expect(() => checkWholeRead(access, REQUEST)).toThrow('for some keys');
});

it('a batch is decompressed only once when many clients with different key permissions fetch it at the same time', async () => {
  const batch = batchAt(5000);
  let times = 0;
  const decompress = (bytes: Uint8Array): Uint8Array => {
    times += 1;
    return gunzipSync(bytes);
  };
  installCodec(GZIP, { compress: gzipSync, decompress });
  const read = Array.from({ length: CLIENTS }, (_, client) => offsetsFor(client, [batch]));
  expect(await Promise.all(read)).toEqual(Array.from({ length: CLIENTS }, (_, at) => [5000 + at]));
  expect(times).toBe(1);
});

it('a key-filtered read stops before a batch that is too large to filter, and the next read from that batch fails', async () => {
  const tooLarge = batchAt(CLIENTS, 70_000);
  expect(await offsetsFor(7, [batchAt(0), tooLarge, batchAt(2 * CLIENTS)])).toEqual([7]);
  await expect(offsetsFor(7, [tooLarge, batchAt(2 * CLIENTS)])).rejects.toMatchObject({
    errorName: 'INVALID_RECORD',
    message: expect.stringContaining('continue at offset 2000'),
  });
});

it('a fetch that is filtered by key returns only a few highly compressed batches at a time, so that decompressing them does not block the broker', async () => {
  const batches = [0, 1, 2, 3].map((at) => batchAt(at * CLIENTS, 10_000));
  expect(await offsetsFor(7, batches)).toEqual([7, 1007]);
  expect(await offsetsFor(7, batches.slice(2))).toEqual([2007, 3007]);
});
