// Goal: a batch with `ifEndOffset` is appended only if the log ends at that offset.
// Method: simulated brokers, with requests sent to the leader and forwarded by the other brokers.
import { expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { batchOf, inWorld, pause, readAll } from '../../support/sim-broker.ts';

const TOPIC = { name: 'orders', partitionCount: 1, configs: {}, validateOnly: false };

function appendAt(broker: BrokerApi, ifEndOffset: number, ...values: string[]) {
  const records = batchOf(...values);
  const request = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 5000 } as const;
  return broker.produce({ ...request, records, ifEndOffset });
}

test('if several conditional appends expect the same log end offset concurrently, exactly one of them succeeds', () =>
  inWorld({ brokers: 3 }, async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic(TOPIC);
    await pause(simulation, 1000);
    for (const end of [0, 2]) {
      const outcomes = await Promise.allSettled(
        cluster.ids.map((id) => appendAt(cluster.broker(id), end, `${end}`, `${end + 1}`)),
      );
      const rejected = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
      const mismatch = { errorName: 'END_OFFSET_MISMATCH', logRange: { endOffset: end + 2 } };
      expect(rejected).toMatchObject([mismatch, mismatch]);
    }
    await expect(appendAt(cluster.broker(1), 5, 'beyond the end')).rejects.toMatchObject({
      errorName: 'END_OFFSET_MISMATCH',
      written: 'no',
    });
    expect(await readAll(cluster.broker(1), 'orders')).toEqual(['0', '1', '2', '3']);
  }));
