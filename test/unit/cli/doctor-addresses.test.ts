// Goal: doctor does not take a broker of another cluster for the one that advertised its address.
// Method: two clusters in this process, of which one is described with the other's address.
import { expect, test } from 'vitest';
import type { ConnectionFactory } from '../../../src/cli/connect/connection-factory.ts';
import { examineBroker } from '../../../src/cli/doctor/check-live-cluster.ts';
import { connect } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { nodeOf } from '../../support/http-data.ts';

test('an advertised address that leads to another cluster is a problem', async () => {
  await using ours = await startCluster({ brokers: 1 });
  await using other = await startCluster({ brokers: 1 });
  const cluster = await nodeOf(ours).broker.describeCluster();
  const findingAt = async (url: string): Promise<string> => {
    const connector = { connect: () => connect(url) } as unknown as ConnectionFactory;
    const { check } = await examineBroker(cluster.brokers[0]!, {
      cluster,
      scheme: 'ws',
      connector,
    });
    return check.finding;
  };
  expect(await findingAt(ours.urls[0]!)).toContain('is reachable');
  expect(await findingAt(other.urls[0]!)).toContain('leads to another cluster');
});
