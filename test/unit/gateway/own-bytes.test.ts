// Goal: what lasts as long as a connection keeps no slice of a shared buffer alive.
// Method: the parsers get short keys, and each result must fill its whole ArrayBuffer.
import { expect, it } from 'vitest';
import { subscribeRequestFromWire } from '../../../src/api/wire/partition-subscription-codec.ts';
import { copyIfSmallView } from '../../../src/base/bytes.ts';
import { wantedRecords } from '../../../src/client/topic-reader/read-options.ts';
import {
  parseReadOptions,
  parseWriteOptions,
} from '../../../src/gateway/http/topics/parse-request.ts';

const KEY = 'user17/';
const query = (fields: Record<string, string>) => new URLSearchParams(fields);
const KEPT: Record<string, () => Uint8Array | null | undefined> = {
  'the key filter of an HTTP reader': () =>
    parseReadOptions(query({ keyPrefix: KEY }), undefined, 0).keyPrefix,
  'the key of an HTTP writer': () => parseWriteOptions(query({ key: KEY }), {}).key,
  'a header of an HTTP writer': () =>
    parseWriteOptions(query({ headers: 'user' }), { user: KEY }).headers[0]!.value,
  'the key filter of a subscription': () =>
    subscribeRequestFromWire({ earliest: {}, keyPrefix: Buffer.from(KEY) }).keyPrefix,
  "the key filter of a client's read": () => wantedRecords({ keyPrefix: KEY }, 0).keys?.prefix,
  'the copy of a small Buffer': () => copyIfSmallView(Buffer.from(KEY)),
};

it.each(Object.entries(KEPT))('%s takes only its own length', (_, keep) => {
  expect(Buffer.from(keep()!.buffer).toString().slice(0, 100)).toBe(KEY);
});
