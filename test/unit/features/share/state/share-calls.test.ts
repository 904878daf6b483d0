// Goal: `ShareCalls` tracks whether any share group member on a connection might still hold
// records. A draining listener keeps such a connection open.
// Method: two members fetch and release records on one connection. A fake broker returns a record
// for every fetch.
import { expect, test } from 'vitest';
import type { BrokerApi } from '../../../../../src/api/broker-api.ts';
import { ShareCalls } from '../../../../../src/gateway/ws/share-calls.ts';
import type { ShareRequest } from '../../../../../src/api/share/requests.ts';

test('a connection used by two share group members counts as holding records until both members have released theirs', async () => {
  const acquired = [{ firstOffset: 0, lastOffset: 0, attempt: 1 }];
  const partitions = [{ topic: 'jobs', partition: 0, batches: [], acquired }];
  const share = async ({ kind }: ShareRequest) => ({ kind, lockMs: 1, partitions });
  const broker = { share } as unknown as BrokerApi;
  const { signal } = new AbortController();
  const calls = new ShareCalls({ signal, host: 'h', waitMsMax: 0, fetchShare: (bytes) => bytes });
  const fetch = { kind: 'fetch', groupId: 'g', recordsMax: 1, bytesMax: 1, waitMsMax: 0 } as const;
  for (const memberId of ['a', 'b']) await calls.answer(broker, 1, { ...fetch, memberId });
  await calls.answer(broker, 1, { kind: 'release', groupId: 'g', memberId: 'a' });
  expect(calls.mayHoldRecords).toBe(true);
  await calls.answer(broker, 1, { kind: 'release', groupId: 'g', memberId: 'b' });
  expect(calls.mayHoldRecords).toBe(false);
});
