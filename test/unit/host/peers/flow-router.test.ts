// Goal: the window of the main connection grows only for as long as the link proves to be fast.
// Method: routes forwarded writes, and confirms them by hand.
import { expect, test } from 'vitest';
import { FlowRouter, WINDOW_BYTES, type Route } from '../../../../src/host/peers/flow-router.ts';

const BATCH_BYTES = 20_000;

function route(router: FlowRouter, partition: number, bytes = BATCH_BYTES): Route {
  const [body, payloads] = [new Uint8Array(), [new Uint8Array(bytes)]];
  const writesTo = { topic: 't', partition };
  return router.route({ kind: 'request', id: 1, body, payloads, writesTo }, 1);
}

function afterCarrying(batches: number): FlowRouter {
  const router = new FlowRouter(WINDOW_BYTES);
  for (let sent = 0; sent < batches; sent += 1) {
    route(router, 0);
    router.mainConfirmed(1);
  }
  router.beat();
  return router;
}

function batchesInWindow(router: FlowRouter): number {
  let partition = 0;
  while (route(router, partition) === 'window') partition += 1;
  return partition;
}

test.each([
  [0, 3],
  [6, 3],
  [10, 13],
  [1000, 23],
])('after %i batches in one heartbeat interval, the window takes %i', (carried, taken) => {
  expect(batchesInWindow(afterCarrying(carried))).toBe(taken);
});

test('the window shrinks again after an interval without confirmations', () => {
  const router = afterCarrying(1000);
  router.beat();
  expect(batchesInWindow(router)).toBe(3);
});

test('a large batch takes the bulk connection on a fast link too', () => {
  expect(route(afterCarrying(1000), 0, 2 * BATCH_BYTES)).toBe('bulk');
});
