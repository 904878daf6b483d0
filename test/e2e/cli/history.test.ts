// Goal: even after all brokers have restarted, the CLI shows a partition's past leaders and why
// each lost leadership, and why members left a group. Method: in-process brokers with real disks,
// and the built CLI as a subprocess.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { GroupHistory, PartitionHistory } from '../../../src/api/views/history.ts';
import { groupHistory } from '../../../src/broker/admin-operations/describe-group-history.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { joinRequest, persistently } from '../../support/group-member.ts';
import { flotilla, type CommandResult } from '../../support/run-command.ts';
import { produceText } from '../../support/text-records.ts';

async function run(cluster: TestCluster, ...words: string[]): Promise<CommandResult> {
  return await flotilla(words, { env: { FLOTILLA_BROKERS: cluster.urls.join(',') } });
}

/** Waits until all brokers are connected to each other. */
async function untilConnected(cluster: TestCluster): Promise<void> {
  for (const { id } of cluster.brokers) {
    const client = await cluster.client({ broker: id });
    const areConnected = async (): Promise<boolean> => {
      const { brokers } = await client.describeCluster();
      return brokers.length === 3 && brokers.every(({ isConnected }) => isConnected);
    };
    await expect.poll(areConnected).toBe(true);
  }
}

it('the history command shows the leaders from before a full cluster restart, and which brokers were unreachable', async () => {
  await using cluster = await startCluster({ storage: 'disk', topics: { orders: 1 } });
  const first = await cluster.leaderOf('orders');
  // Write a record first. Its acknowledgment proves that at least one follower has recorded this
  // leader in its history.
  await produceText(await cluster.client(), 'orders', ['one']);
  const ledAtMs = Date.now();
  await cluster.kill(first);
  const second = await cluster.leaderOf('orders');
  expect(second).not.toBe(first);

  const withoutFirst = await run(cluster, 'raft', 'history', 'orders/0', '--at', `${ledAtMs}`);
  expect(withoutFirst).toMatchObject({ code: 0 });
  const told = withoutFirst.stdout.toString();
  expect(told).toContain(`Broker ${first} led orders/0 at ${new Date(ledAtMs).toISOString()}`);
  expect(told).toContain(`The connection to broker ${first} closed.`);
  expect(told).toContain(`The history of broker ${first} is missing: `);

  for (const { id, isRunning } of cluster.brokers) if (isRunning) await cluster.stop(id);
  await Promise.all(cluster.brokers.map(({ id }) => cluster.restart(id)));
  await cluster.ready('orders');
  await untilConnected(cluster);

  const asked = ['raft', 'history', 'orders/0', '--format', 'json'];
  const shown = await run(cluster, ...asked, '--at', `${ledAtMs}`);
  const history = JSON.parse(shown.stdout.toString()) as PartitionHistory;
  expect(history).toMatchObject({
    notAsked: [],
    at: { atMs: ledAtMs, leadership: { nodeId: first } },
  });
  expect(history.at!.leadership!.reason).toBe(
    `Broker ${first} did not shut down cleanly, and probably crashed.`,
  );

  const url = `${cluster.url.replace('ws:', 'http:')}/v1/partitions/orders/0/history`;
  const overHttp = (await (await fetch(`${url}?at=${ledAtMs}`)).json()) as PartitionHistory;
  expect(overHttp).toMatchObject({ topic: 'orders', at: { leadership: { nodeId: first } } });
  expect((await fetch(`${url}?at=noon`)).status).toBe(400);

  const table = (await run(cluster, 'raft', 'history', 'orders/0')).stdout.toString();
  expect(table).toMatch(/^TIME +BROKER +TERM +EVENT\n/);
  expect(table).toMatch(/^LEADER +TERM +FROM +UNTIL +WHY IT ENDED$/m);

  const unknown = await run(cluster, 'raft', 'history', 'order/0');
  expect(unknown).toMatchObject({ code: 1 });
  expect(unknown.stderr).toContain('order');
});

it('the history command shows why members left a group, even after a full cluster restart', async () => {
  await using cluster = await startCluster({
    storage: 'disk',
    config: { 'group.min.session.timeout.ms': 100 },
  });
  const client = await cluster.client();
  const join = async (sessionTimeoutMs: number): Promise<string> => {
    const more = { requiresKnownMemberId: false, sessionTimeoutMs };
    const ask = () => client.group(joinRequest('app', '', more));
    return (await persistently(ask, sleep)).memberId;
  };
  const leaving = await join(60_000);
  const members = [{ memberId: leaving, reason: 'the shop is closed' }];
  await persistently(() => client.group({ kind: 'leave', groupId: 'app', members }), sleep);
  const silent = await join(100);
  await expect
    .poll(async () => (await groupHistory(client, 'app')).events)
    .toContainEqual(expect.objectContaining({ kind: 'member-removed', memberId: silent }));

  for (const { id } of cluster.brokers) await cluster.stop(id);
  await Promise.all(cluster.brokers.map(({ id }) => cluster.restart(id)));
  await untilConnected(cluster);

  const table = (await run(cluster, 'group', 'history', 'app')).stdout.toString();
  expect(table).toMatch(/^TIME +COORDINATOR +EVENT\n/);
  expect(table).toContain(
    `member ${leaving} is no longer in the group: it left: the shop is closed`,
  );
  expect(table).toContain(`member ${silent} is no longer in the group: its session timed out`);

  const url = `${cluster.url.replace('ws:', 'http:')}/v1/groups/app/history`;
  const { events, notAsked } = (await (await fetch(url)).json()) as GroupHistory;
  expect(notAsked).toEqual([]);
  expect(events.map(({ kind }) => kind)).toContain('rebalance-began');
  expect(await run(cluster, 'group', 'history', 'nobody')).toMatchObject({ code: 1 });
});
