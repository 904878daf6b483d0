// Goal: a partition fetches for few searches at a time, and that limit blocks nobody for long.
// Method: fetches that the test completes, on a manual clock.
import { expect, it } from 'vitest';
import type { FetchRequest } from '../../../src/api/broker-api.ts';
import {
  PARTITION_BYTES_MAX,
  SearchQueue,
  STALL_MS,
} from '../../../src/gateway/reading/search-queue.ts';
import { DeliveryQueue } from '../../../src/platform/delivery-queue.ts';
import { ManualClock } from './recording-connection.ts';

const bytesMax = PARTITION_BYTES_MAX / 2;
const REQUEST = { topic: 'orders', partition: 0, bytesMax } as FetchRequest;

/** Two searches fetch, and two wait. */
function setUp() {
  const clock = new ManualClock();
  const queue = new SearchQueue(clock, new DeliveryQueue(clock));
  const fetches: ReturnType<SearchQueue['track']>[] = [];
  for (let n = 0; n < 4; n += 1) queue.add(REQUEST, () => fetches.push(queue.track(REQUEST)));
  expect(fetches).toHaveLength(2);
  return { clock, queue, fetches };
}

it.each([0, bytesMax])('a result of %i bytes makes room for the next search', (bytes) => {
  const { fetches } = setUp();
  fetches[0]!(['reader'], () => undefined, bytes);
  expect(fetches).toHaveLength(3);
});

it('a full partition holds up neither another one nor an urgent read', () => {
  const { queue } = setUp();
  const started: string[] = [];
  queue.add({ ...REQUEST, partition: 1 }, () => started.push('other'));
  queue.addUrgent(REQUEST, () => started.push('urgent'));
  expect(started).toEqual(['other', 'urgent']);
});

it('searches stop waiting for a stalled fetch', () => {
  const { clock, fetches } = setUp();
  clock.pass(STALL_MS - 1);
  expect(fetches).toHaveLength(2);
  clock.pass(1);
  expect(fetches).toHaveLength(4);
});

it('an urgent read waits while large results pile up, and then goes first', () => {
  const { clock, queue, fetches } = setUp();
  fetches[0]!(['one', 'two'], () => undefined, 2 * PARTITION_BYTES_MAX + 1);
  let earlierFetches: number | undefined;
  queue.addUrgent(REQUEST, () => (earlierFetches = fetches.length));
  expect(earlierFetches).toBeUndefined();
  for (let turn = 0; turn < 3; turn += 1) clock.pass(1);
  expect([earlierFetches, fetches.length]).toEqual([2, 3]);
});
