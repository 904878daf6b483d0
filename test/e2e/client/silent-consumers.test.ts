// Goal: `flotilla group explain` and /v1/groups/ID/explain report why a consumer has stalled. The
// tested causes are a blocked handler, a killed process, a network failure, and records deleted by
// retention.
// Method: kafkajs and flotilla/client consumers run against a real broker. The consumer that gets
// killed runs in its own process. The network failure is simulated by a proxy that stops
// forwarding.
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { GroupExplanation } from '../../../src/api/views/group-description-types.ts';
import {
  connect,
  type FlotillaConnection,
} from '../../../src/client/connection/node-connection.ts';
import { deferred } from '../../../src/client/deferred.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { builtCommand } from '../../support/built-command.ts';
import { CuttingProxy } from '../../support/cutting-proxy.ts';
import { joinAndSync, persistently } from '../../support/group-member.ts';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';
import { flotilla } from '../../support/run-command.ts';
import { produceText } from '../../support/text-records.ts';

/**
 * The diagnosis of a network failure has two wordings, depending on whether the group session or
 * the WebSocket ping times out first. This matches both.
 */
const LOST = /network( or its host)? is down/;

let cluster: TestCluster;
let client: FlotillaConnection;

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 1,
    topics: { orders: 1, old: 1 },
    config: {
      'group.min.session.timeout.ms': 100,
      'group.initial.rebalance.delay.ms': 0,
      'websocket.ping.interval.ms': 500,
    },
  });
  client = await cluster.client();
  await produceText(client, 'orders', ['a', 'b', 'c']);
  await produceText(client, 'old', ['a', 'b', 'c']);
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function overHttp(groupId: string): Promise<GroupExplanation> {
  const url = `${cluster.url.replace('ws:', 'http:')}/v1/groups/${groupId}/explain`;
  return (await (await fetch(url)).json()) as GroupExplanation;
}

/**
 * Waits until the group's `explain` endpoint reports a finding of this kind, and returns the text
 * of that finding.
 */
async function untilFound(groupId: string, kind: string): Promise<string> {
  const kindsOf = async (): Promise<string[]> =>
    ((await overHttp(groupId)).findings ?? []).map((finding) => finding.kind);
  await expect.poll(kindsOf, { interval: 200 }).toContain(kind);
  return (await overHttp(groupId)).findings.find((finding) => finding.kind === kind)!.text;
}

async function explain(groupId: string, ...more: string[]) {
  const env = { FLOTILLA_BROKERS: cluster.url };
  const { code, stdout } = await flotilla(['group', 'explain', groupId, ...more], { env });
  return { code, text: stdout.toString() };
}

it("`flotilla group explain` reports a consumer's blocked message handler, both while the handler is blocked and afterward", async () => {
  const kafka = new Kafka({ brokers: [...cluster.kafkaAddresses], logLevel: logLevel.NOTHING });
  const times = { sessionTimeout: 3000, heartbeatInterval: 500, maxWaitTimeInMs: 300 };
  const consumer = kafka.consumer({ groupId: 'blocked', ...times });
  const release = deferred<void>();
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ eachMessage: () => release.promise });
  expect(await untilFound('blocked', 'member-silent')).toContain(
    'Either its handler is blocking it',
  );
  expect((await explain('blocked')).code).toBe(10);
  release.resolve();
  expect(await untilFound('blocked', 'handler-blocked')).toContain('most likely blocked');
  await consumer.disconnect();
});

it('`flotilla group explain` reports that a consumer process was killed', async () => {
  const child = spawn(
    process.execPath,
    [await builtCommand(), 'consume', 'orders', '-g', 'killed'],
    {
      env: { ...process.env, FLOTILLA_BROKERS: cluster.url },
      stdio: ['ignore', 'pipe', 'ignore'],
    },
  );
  await new Promise((resolve) => child.stdout.once('data', resolve));
  const hasMember = async (): Promise<boolean> => {
    const { groups } = await client.group({ kind: 'describe', groupIds: ['killed'] });
    return groups[0]!.state === 'Stable';
  };
  await expect.poll(hasMember, { interval: 200 }).toBe(true);
  child.kill('SIGKILL');
  expect(await untilFound('killed', 'process-ended')).toContain('The client closed');
  const { code, text } = await explain('killed');
  expect(code).toBe(10);
  expect(text).toMatch(
    /^PROBLEM {2}Member \S+ on \S+ disconnected at .* is killed, .*\n {9}Next: Check the logs/,
  );
});

it('`flotilla group explain` reports that a consumer lost its network connection', async () => {
  await using proxy = await CuttingProxy.start(Number(new URL(cluster.url).port));
  // Use a low-level connection, because a regular consumer would bypass the proxy and connect to
  // the broker's advertised address.
  const far = await connect(proxy.url);
  await persistently(() => joinAndSync(far, 'lost'), sleep);
  proxy.freeze();
  expect(await untilFound('lost', 'network-lost')).toMatch(LOST);
});

it('`flotilla group explain` reports how many records retention deleted if a committed offset is below the log start', async () => {
  const kafka = new Kafka({ brokers: [...cluster.kafkaAddresses], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.connect();
  await admin.fetchTopicOffsets('old');
  const at = (offset: string) => ({ topic: 'old', partitions: [{ partition: 0, offset }] });
  await admin.setOffsets({ groupId: 'late', ...at('1') });
  await admin.deleteTopicRecords(at('3'));
  await admin.disconnect();
  expect(await untilFound('late', 'offset-deleted')).toContain('retention removed 2 records');
  const { code, text } = await explain('late', '--json');
  expect(code).toBe(10);
  expect((JSON.parse(text) as GroupExplanation).findings[0]!.command).toBe(
    'npx flotilla group seek late -t old -p 0 --to start',
  );
});

it('`flotilla group explain` finds no problem in a group that is caught up, and exits with code 1 for a group that does not exist', async () => {
  await client.group({
    kind: 'commit-offsets',
    groupId: 'done',
    generationId: -1,
    memberId: '',
    offsets: [{ topic: 'orders', partition: 0, offset: 3, metadata: '' }],
  });
  const { code, text } = await explain('done');
  expect(code).toBe(0);
  expect(text).toContain('OK       The group is caught up');
  expect((await explain('nobody')).code).toBe(1);
});
