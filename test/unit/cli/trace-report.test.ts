import { expect, test } from 'vitest';
import { renderTrace, TraceReport } from '../../../src/cli/produce/trace-report.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { ProduceTrace } from '../../../src/model/produce-latency-trace.ts';

const [one, two, three] = [nodeId(1), nodeId(2), nodeId(3)];
const TRACE: ProduceTrace = {
  leader: one,
  queuedMs: 0.05,
  appendedMs: 0.4,
  syncedMs: 1.5,
  committedMs: 1.2,
  answeredMs: 3,
  replicas: [
    { nodeId: one, acknowledgedMs: 1.5 },
    { nodeId: two, acknowledgedMs: 1.2 },
    { nodeId: three },
  ],
  slowest: three,
  forwarded: { by: two, tookMs: 3.4 },
};

test('the steps of a produce trace are listed in the order in which they happened', () => {
  expect(renderTrace({ name: 'orders/0, offset 7', trace: TRACE, clientMs: 4 })).toBe(
    `orders/0, offset 7: 4.00 ms for this command
  forwarded by broker 2, which waited 3.40 ms for the leader
     0.00 ms  received by the leader, broker 1
     0.05 ms  queued for the disk
     0.40 ms  being written to disk
     1.20 ms  acknowledged by broker 2
     1.20 ms  committed
     1.50 ms  synced by the leader
     3.00 ms  answered
           -  not on broker 3 yet (slowest)`,
  );
});

test('a trace report shows only the first five batches and the slowest of the remaining ones', () => {
  const told: string[] = [];
  const report = new TraceReport((line) => told.push(line));
  for (let n = 1; n <= 1000; n += 1) {
    report.add({ name: `batch ${n}`, trace: TRACE, clientMs: n === 400 ? 99 : 1 });
  }
  report.end();
  expect(told.map((text) => text.split('\n')[0])).toEqual([
    ...[1, 2, 3, 4, 5].map((n) => `batch ${n}: 1.00 ms for this command`),
    'Batches not shown: 995. The slowest of them:',
    'batch 400: 99.00 ms for this command',
  ]);
});
