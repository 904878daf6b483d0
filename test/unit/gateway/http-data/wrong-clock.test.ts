// Goal: a record that is written over HTTP gets the cluster's time, not that of the broker's machine.
// Method: set back the clock of one broker of an in-process cluster.
import { expect, it, vi } from 'vitest';
import { maxTimestampAt } from '../../../../src/record/batch-header.ts';
import { startCluster } from '../../../../src/testing/index.ts';
import { httpUrlOf, nodeOf } from '../../../support/http-data.ts';

const HOUR_MS = 3_600_000;

it("a broker whose clock is two hours behind stamps a write with the cluster's time", async () => {
  await using cluster = await startCluster({ brokers: 3, topics: { events: 1 } });
  const node = nodeOf(cluster);
  const { machineClock, clusterTime } = node['cluster'];
  vi.spyOn(machineClock, 'now').mockImplementation(() => Date.now() - 2 * HOUR_MS);
  await clusterTime.ready();
  const url = `${httpUrlOf(cluster)}/v1/topics/events/records`;
  expect((await fetch(url, { method: 'POST', body: 'a record' })).status).toBe(200);
  const limits = { bytesMin: 1, bytesMax: 1000, waitMsMax: 1000 };
  const { batches } = await node.broker.fetch({
    topic: 'events',
    partition: 0,
    offset: 0,
    ...limits,
  });
  expect(Math.abs(Date.now() - maxTimestampAt(batches[0]!))).toBeLessThan(60_000);
});
