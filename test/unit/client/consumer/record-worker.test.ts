// Concurrent processing of one partition's records, over a scripted connection.
import { expect, it } from 'vitest';
import type { CatchUpContext } from '../../../../src/client/consumer/catch-up-reader.ts';
import { RetryLimit } from '../../../../src/client/consumer/key-scheduler.ts';
import { PartitionFetcher } from '../../../../src/client/consumer/partition-fetcher.ts';
import type { Worker } from '../../../../src/client/consumer/partition-worker.ts';
import { Positions } from '../../../../src/client/consumer/positions.ts';
import { RecordWorker } from '../../../../src/client/consumer/record-worker.ts';
import { Simulation } from '../../../../src/sim/simulation.ts';
import { settle } from '../../../support/settle.ts';
import { textOf } from './consumer-world.ts';
import { ScriptedPartition } from './scripted-partition.ts';

const tp = { topic: 't', partition: 0 };
const nothing = (): undefined => undefined;

it('a failed record is still retried after a log truncation removes only the records that follow it', async () => {
  const sim = new Simulation({ seed: 1, settle });
  const clock = sim.clock('consumer');
  const positions = new Positions();
  positions.add(tp, undefined);
  const seen: string[] = [];
  let isBroken = true;
  const worker = new RecordWorker(
    {
      tp,
      isContended: () => false,
      positions,
      clock,
      progressed: nothing,
      failed: nothing,
      toBytes: (bytes) => Buffer.from(bytes),
      isExpired: () => false,
      isPaused: () => false,
      creditBytes: 1e6,
      openFeed: (start, readable) =>
        new PartitionFetcher(
          {
            tp,
            start,
            clock,
            creditBytes: 1e6,
            creditRecords: 1e6,
            gapPolicy: 'reset',
            resetTo: 'earliest',
            backOffMs: () => 100,
          },
          {
            readable,
            started: nothing,
            received: nothing,
            gap: nothing,
            refused: nothing,
            failed: nothing,
          },
        ),
      ready: (one: Worker) => {
        while (one.isReady) void one.process();
      },
    },
    {
      slots: 5,
      autoCommitIfDue: nothing,
      movesRecords: false,
      copiesRecords: false,
      retryLimit: new RetryLimit(),
      report: { add: nothing, remove: nothing },
      // No key falls behind here.
      context: {} as CatchUpContext,
      batchBegins: nothing,
      invoker: {
        delayMs: () => 0,
        recordOf: (_, message) => ({ ...tp, message, attempt: 1 }),
        invoke: async ({ message }) => {
          if (isBroken && textOf(message) === '0') throw new Error('not now');
          seen.push(textOf(message));
        },
        failed: async () => ({ kind: 'retry', delayMs: 1000 }),
      },
    },
    { start: { offset: 0 } },
  );
  const partition = new ScriptedPartition();
  partition.appendKeys(['a']);
  partition.appendKeys(['b', 'c']);
  const link = partition.link();
  const served = async (): Promise<void> => {
    link.readInput();
    await sim.runFor(10);
  };
  worker.attach(link);
  await served();
  await served();
  expect(seen).toEqual(['1', '2']);

  isBroken = false;
  partition.batches.pop();
  Object.assign(partition, { end: 1, epoch: 1 });
  link.last.truncate(1, [partition.appendKeys(['b'])]);
  await served();
  await served();
  expect(seen).toEqual(['1', '2', '0', '1']);
  expect(positions.uncommitted()).toMatchObject([{ offset: 2 }]);
});
