// Goal: the options of a share fetch request survive encoding and decoding.
import { expect, test } from 'vitest';
import { decodeShareRequest, encodeShareRequest } from '../../../../src/api/share/codec.ts';
import type { FetchRequest } from '../../../../src/api/share/requests.ts';

const FETCH: FetchRequest = {
  kind: 'fetch',
  groupId: 'g',
  memberId: 'm',
  topics: ['t'],
  recordsMax: 5,
  bytesMax: 1000,
  waitMsMax: 500,
  takesWholeBatches: false,
};

test.each<Partial<FetchRequest>>([
  {},
  { prefersCommitted: true },
  { keepsLocks: true },
  { takesWholeBatches: true },
  { aheadMax: 3 },
  { fetchNumber: 2 ** 40 },
  { lockMs: 30_000 },
])(
  'a share fetch request with the options %j is unchanged after it is encoded and decoded',
  (options) => {
    const request = { ...FETCH, ...options };
    expect(decodeShareRequest(encodeShareRequest(request))).toEqual(request);
  },
);
