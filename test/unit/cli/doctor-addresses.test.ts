// Goal: a command uses an address that the user did not name only if it leads to the same cluster,
// and gives no token to whatever else listens there. Method: two clusters and a plain WebSocket
// server in this process.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { ClusterClient } from '../../../src/cli/connect/cluster-client.ts';
import { ConnectionFactory } from '../../../src/cli/connect/connection-factory.ts';
import { examineBroker } from '../../../src/cli/doctor/check-live-cluster.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { nodeOf } from '../../support/http-data.ts';

afterEach(() => void vi.unstubAllEnvs());

async function findingAt(ours: TestCluster, url: string): Promise<string> {
  const cluster = await nodeOf(ours).broker.describeCluster();
  const broker = { ...cluster.brokers[0]!, httpPort: Number(new URL(url).port) };
  const context = { cluster, scheme: 'ws', connector: new ConnectionFactory() } as const;
  return (await examineBroker(broker, context)).check.finding;
}

test('an advertised address that leads to another cluster is a problem', async () => {
  await using ours = await startCluster({ brokers: 1 });
  await using other = await startCluster({ brokers: 1 });
  expect(await findingAt(ours, ours.url)).toContain('is reachable');
  expect(await findingAt(ours, other.url)).toContain('leads to another cluster');
});

test('a server at an advertised address that is no broker gets no token', async () => {
  vi.stubEnv('FLOTILLA_TOKEN', 'the-token');
  await using ours = await startCluster({ brokers: 1 });
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  const received: string[] = [];
  server.on('connection', (socket) =>
    socket.on('message', (data: Buffer) => (received.push(data.toString()), socket.close())),
  );
  await once(server, 'listening');
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const finding = await findingAt(ours, url).finally(() => server.close());
  expect(finding).toContain('not reachable');
  expect(received).toHaveLength(1);
  expect(received[0]).not.toContain('the-token');
});

test('a fallback is used only if it leads to the same cluster', async () => {
  await using ours = await startCluster({ brokers: 2 });
  await using other = await startCluster({ brokers: 1 });
  const client = new ClusterClient([ours.urls[0]!], new ConnectionFactory().connect);
  await client.use((broker) => broker.describeCluster());
  await expect(client.connect([other.url])).rejects.toThrow('It leads to cluster');
  const fallback = await client.connect([other.url, ours.urls[1]!]);
  await Promise.all([fallback.close(), client.close()]);
  expect(fallback.url).toBe(ours.urls[1]);
});
