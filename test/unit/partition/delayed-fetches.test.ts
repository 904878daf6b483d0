// Goal: a commit wakes every long poll that is due, but only a limited number in each turn of the event loop.
import { expect, test } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { DelayedFetches, WAKES_PER_TURN } from '../../../src/partition/delayed-fetches.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';

const COUNT = 1000;

/**
 * Creates `COUNT` waiting fetches. The even-numbered ones wait for the record at offset 0, and the
 * odd-numbered ones for the record at offset 1.
 */
function waitingReaders() {
  const { simulation, clock } = simulatedWorld();
  const waiters = new DelayedFetches(clock, COUNT);
  const woken: number[] = [];
  for (let n = 0; n < COUNT; n += 1) {
    waiters.enter({ after: offset(n % 2), isReader: true, wake: () => void woken.push(n) });
  }
  return { waiters, woken, settle: () => simulation.run(sleep(clock, 100)) };
}

test('when the high watermark advances, the waiting fetches that now have records are woken in order, over several event loop turns', async () => {
  const { waiters, woken, settle } = waitingReaders();
  waiters.advanced(offset(1));
  expect(woken).toHaveLength(WAKES_PER_TURN);
  await settle();
  expect(woken).toEqual(Array.from({ length: COUNT / 2 }, (_, at) => 2 * at));
});

test('each delayed fetch is woken exactly once when the high watermark advances twice in quick succession', async () => {
  const { waiters, woken, settle } = waitingReaders();
  waiters.advanced(offset(1));
  waiters.advanced(offset(2));
  await settle();
  expect([woken.length, new Set(woken).size]).toEqual([COUNT, COUNT]);
});
