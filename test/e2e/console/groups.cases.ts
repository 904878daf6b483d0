import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { encodeMemberAssignment } from '../../../src/client/consumer/assigner-protocol.ts';
import {
  connect,
  type FlotillaConnection,
} from '../../../src/client/connection/node-connection.ts';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { encodeCommitNote } from '../../../src/model/commit-note.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { CuttingProxy } from '../../support/cutting-proxy.ts';
import { joinRequest, persistently } from '../../support/group-member.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { produceText } from '../../support/text-records.ts';
import type { ConsoleCases } from './console.test.ts';

const MARKUP = '<img src=x onerror=alert(1)>\u202e';

async function commit(
  broker: BrokerApi,
  groupId: string,
  offset: number,
  topic = 'orders',
  metadata = '',
): Promise<void> {
  const offsets = [{ topic, partition: 0, offset, metadata }];
  const member = { groupId, generationId: -1, memberId: '' };
  // The group's coordinator may still be loading.
  await persistently(() => broker.group({ kind: 'commit-offsets', ...member, offsets }), sleep);
}

/** Joins the group for orders/0, and returns a function that sends a heartbeat. */
async function join(
  broker: BrokerApi,
  groupId: string,
  sessionTimeoutMs: number,
): Promise<() => Promise<unknown>> {
  const times = { sessionTimeoutMs, requiresKnownMemberId: false };
  const { memberId, generationId } = await persistently(
    () => broker.group(joinRequest(groupId, '', times)),
    sleep,
  );
  const assignment = encodeMemberAssignment({ version: 0, assignment: { orders: [0] } });
  const member = { groupId, memberId, generationId };
  await broker.group({ kind: 'sync', ...member, assignments: [{ memberId, assignment }] });
  return () => broker.group({ kind: 'heartbeat', ...member });
}

export const cases: ConsoleCases = (rig) => {
  let cluster: TestCluster;
  let client: FlotillaConnection;

  beforeAll(async () => {
    cluster = await startCluster({
      brokers: 1,
      topics: { orders: 1, old: 1, hooks: 1 },
      config: {
        'console.writes': true,
        'group.min.session.timeout.ms': 100,
        'group.initial.rebalance.delay.ms': 0,
        'websocket.ping.interval.ms': 500,
      },
    });
    client = await cluster.client();
    await produceText(client, 'orders', ['a', 'b', 'c']);
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  async function open(groupId: string): Promise<Page> {
    return rig().open(`/groups/${encodeURIComponent(groupId)}`, { url: cluster.url });
  }

  it('lists the groups with their lag, and opens one', async () => {
    await commit(client, MARKUP, 1);
    const page = await rig().open('/groups', { url: cluster.url });
    const row = page.getByRole('row', { name: /onerror/ });
    await row.getByText('no consumer').waitFor();
    await rig().check(page);
    await row.getByRole('link').click();
    await page
      .getByRole('heading', { level: 1, name: /^<img src=x onerror=alert\(1\)>U\+202E$/ })
      .waitFor();
    await page.getByText(/is not consuming: .*2 records are waiting/).waitFor();
    await rig().check(page);
  });

  it('the group page counts the waiting keys, and shows them as text', async () => {
    await using kafka = cluster.kafka();
    await kafka
      .topic('hooks')
      .send([MARKUP, 'at 14:03:12Z', 'ann'].map((key) => ({ key, value: 1 })));
    const unfinished = [0, 1].map((offset) => ({ offset, isWaiting: true }));
    const note = { offset: 0, end: 3, epoch: 1, sinceMs: Date.now() - 7_200_000, unfinished };
    await commit(client, 'hooks', 0, 'hooks', encodeCommitNote(note));
    const page = await open('hooks');
    await page.getByText(/2 keys wait on hooks\/0, .* 3 offsets behind/).waitFor();
    await page.getByText('Key <img src=x onerror=alert(1)>U+202E waits at offset 0').waitFor();
    await page.getByText('Key at 14:03:12Z waits at offset 1 of hooks/0.').waitFor();
    await page.getByRole('columnheader', { name: 'Waiting keys' }).waitFor();
    await rig().check(page);
  });

  it('the group page shows a not-found message for an unknown group id', async () => {
    const page = await open('nobody');
    await page.getByText('There is no group with this id.').waitFor();
    expect(await page.getByRole('link', { name: 'See all groups' }).count()).toBe(1);
  });

  it('the group page explains why a member left: a killed process, a lost network or a blocked handler', async () => {
    const killed = await cluster.client();
    await join(killed, 'killed', 60_000);
    await killed.close();
    await using proxy = await CuttingProxy.start(Number(new URL(cluster.url).port));
    const far = await connect(proxy.url);
    await join(far, 'lost', 60_000);
    proxy.freeze();
    const heartbeat = await join(client, 'blocked', 5000);
    const stateOf = async (): Promise<string> =>
      (await client.group({ kind: 'describe', groupIds: ['blocked'] })).groups[0]!.state;
    await expect.poll(stateOf, { interval: 500 }).toBe('Empty');
    await expect(heartbeat()).rejects.toMatchObject({ errorName: 'UNKNOWN_MEMBER_ID' });

    const words = {
      killed: 'The client closed the connection, as happens when a process crashes, is killed',
      lost: 'Its network or its host is down.',
      blocked: 'most likely blocked by its handler',
    };
    for (const [groupId, text] of Object.entries(words)) {
      const page = await open(groupId);
      await page.getByText(text).waitFor();
      if (groupId === 'killed') await rig().check(page);
      await page.context().close();
    }
  });

  it('reports how many unread records retention deleted, and suggests a seek command, if a committed offset is below the log start', async () => {
    await commit(client, 'late', 1);
    const kafka = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
    const partitions = [{ partitionIndex: 0, offset: 2 }];
    await kafka.ask('DeleteRecords', 2, {
      topics: [{ name: 'orders', partitions }],
      timeoutMs: 5000,
    });
    kafka.close();
    const page = await open('late');
    await page.getByText('retention removed 1 record that the group had not read').waitFor();
    await page.getByText('npx flotilla group seek late -t orders -p 0 --to start').waitFor();
  });

  it("resets a group's offsets after a preview, but only if the console has write access", async () => {
    await commit(client, 'moved', 3);
    const page = await open('moved');
    await page.getByLabel('Resume from').selectOption('last');
    await page.getByLabel('Records', { exact: true }).fill('1');
    await page.getByRole('gridcell', { name: 'rereads 1' }).waitFor();
    await rig().check(page);
    await page.getByRole('button', { name: 'Move 1 offset, read 1 record again' }).click();
    await page.getByText('Moved 1 partition.').waitFor();
    const { offsets } = await client.group({ kind: 'fetch-offsets', groupId: 'moved' });
    expect(offsets).toMatchObject([{ offset: 2 }]);

    const shared = await rig().cluster.client();
    await shared.createTopic({ name: 'orders-of-groups' });
    await rig().cluster.ready('orders-of-groups');
    await commit(shared, 'shown', 0, 'orders-of-groups');
    const readOnly = await rig().open('/groups/shown');
    await readOnly.getByLabel('Resume from').selectOption('start');
    await readOnly.getByText('npx flotilla group seek shown --to start --execute').waitFor();
    expect(await readOnly.getByRole('button', { name: /^Move/ }).count()).toBe(0);
  });
};
