// Goal: commands, HTTP and the console go on beside a partition that is down, and name it.
// Method: five brokers. The odd partitions of every topic lose their majority with brokers 4 and 5.
import { spawn } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { builtCommand } from '../../support/built-command.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { ConsoleRig } from '../../support/console-rig.ts';
import { commitOf, persistently } from '../../support/group-member.ts';
import { flotilla } from '../../support/run-command.ts';
import { message, schedule, TOPIC } from '../../support/schedule-world.ts';
import { batchOf, placeTopics } from '../../support/sim-broker.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const OPTIONS = { brokers: 5, config: { 'offsets.topic.num.partitions': 2 } };
/** The coordinator of `a` is down, and that of `b` is running. */
const GROUPS = ['a', 'b', 'c', 'd', 'e', 'f'];
let rig: ConsoleRig | undefined;
let cluster: TestCluster;
let http: string;

async function run(line: string, input = '') {
  const args = line.split(' ');
  const { code, stdout, stderr } = await flotilla([...args, '--broker', cluster.urls[0]!], {
    input,
  });
  return { code, stdout: String(stdout), stderr };
}

beforeAll(async () => {
  if (chromiumPath !== undefined) rig = await ConsoleRig.start(OPTIONS);
  cluster = rig?.cluster ?? (await startCluster(OPTIONS));
  http = cluster.urls[0]!.replace('ws:', 'http:');
  const node = (cluster.brokers[0] as RestartableBroker).node!;
  placeTopics(node, (partition) => (partition % 2 === 0 ? [1, 2, 3] : [5, 4, 3]));
  const { broker } = node;
  for (const name of ['orders', 'hooks', TOPIC])
    await broker.createTopic({ name, partitionCount: 2 });
  for (const partition of [0, 1]) {
    const records = batchOf(`in-${partition}`);
    await broker.produce({ topic: 'orders', partition, acks: -1, timeoutMs: 30_000, records });
  }
  for (const id of GROUPS) await persistently(() => broker.group(commitOf(id, 'orders', 0)), sleep);
  await broker.group(commitOf('d', 'orders', 0, 1));
  await schedule(
    broker,
    3_600_000,
    GROUPS.map((id) => message(id)),
  );
  for (const id of GROUPS) await fetch(`${http}/v1/stream/${id}`, { method: 'PUT' });
  await cluster.kill(4);
  await cluster.kill(5);
  const isSettled = async () =>
    (await broker.describeTopics())
      .flatMap(({ partitions }) => partitions)
      .every(
        ({ replicas, leader = 0 }) =>
          leader < 4 && (leader === 0) === (replicas.filter((id) => id >= 4).length === 2),
      );
  await vi.waitUntil(isSettled, WAIT_MS_MAX);
});

afterAll(() => rig?.stop() ?? cluster[Symbol.asyncDispose]());

test.concurrent.each([
  ['consume orders -e', 1, /^in-0\n$/, /orders\/1 has no/],
  ['group describe b', 1, /at least 1[^]*orders +0 +0 +1 +1/, /orders\/1 has no/],
  ['consume orders -g d -n 1', 0, /^in-0\n$/, /leader of orders\/1/],
  ['group describe a', 1, /^$/, /__consumer_offsets\/\d/],
  ['group explain a', 1, /^$/, /__consumer_offsets\/\d/],
  ['group list', 1, /Empty +0 +at least 1/, /not fully known[^]*__consumer_offsets\/\d/],
  ['group dead-letters list b --topic orders', 1, /REASON/, /orders\/1 has no/],
  [`scheduled list ${TOPIC}`, 1, /^[a-f] /m, /__flotilla_scheduled\/\d/],
  ['cluster health', 10, /cannot be listed[^]*not fully known/, /^$/],
  ['doctor', 10, /groups .*UNKNOWN .*not fully known[^]*transactions +4 +UNKNOWN/, /^$/],
])('%s prints what it can read, and names the rest', async (line, code, stdout, stderr) => {
  expect(await run(line)).toEqual({
    code,
    stdout: expect.stringMatching(stdout),
    stderr: expect.stringMatching(stderr),
  });
});

test('records without a key are all stored, over HTTP and by the command', async () => {
  for (let at = 0; at < 20; at += 1) {
    const response = await fetch(`${http}/v1/topics/hooks/records`, { method: 'POST', body: 'x' });
    expect(await response.json()).toMatchObject({ offsets: [{ partition: 0, offset: at }] });
  }
  const { code, stderr } = await run('produce hooks --batch-bytes 1024', 'line\n'.repeat(1000));
  expect([code, stderr]).toEqual([0, expect.stringContaining('hooks/0: offsets 20 to 1019')]);
});

describe.skipIf(chromiumPath === undefined)('the console', () => {
  test.each([
    ['/topics/orders', /orders\/1 has no reachable leader[^]*in-0/],
    [`/topics/${TOPIC}?tab=scheduled`, /incomplete, because __flotilla_scheduled[^]*Cancel/],
    ['/groups', /cannot be listed[^]*at least 1/],
    ['/groups/a', /__consumer_offsets\/1 has no leader/],
    ['/streams', /incomplete, because[^]*open/],
    ['/', /not fully known/],
  ])('%s shows what it can read, and names the rest', async (address, text) => {
    const page = await rig!.open(address, { url: cluster.urls[0]! });
    await expect.poll(() => page.innerText('main')).toMatch(text);
    expect(rig!.errorsOf(page)).toEqual([]);
    await page.close();
  });
});

test('consume and a live tail add the partition when it is back', async () => {
  const page = await rig?.open('/topics/orders', { url: cluster.urls[0]! });
  await page?.getByText('in-0').waitFor();
  await page?.getByRole('button', { name: 'Live tail' }).click();
  const args = [await builtCommand(), 'consume', 'orders', '--broker', cluster.urls[0]!];
  using child = spawn(process.execPath, args);
  let output = '';
  child.stdout.on('data', (chunk) => (output += String(chunk)));
  await expect.poll(() => output).toBe('in-0\n');
  await cluster.restart(5);
  await expect.poll(() => output).toBe('in-0\nin-1\n');
  await page?.getByText('in-1').waitFor();
  await page?.getByRole('button', { name: 'Stop live tail' }).waitFor();
});
