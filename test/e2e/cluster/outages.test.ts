/**
 * Tests what a user sees while too few brokers are running. A broker must not log that it is ready
 * too early. A CLI command must report what it is waiting for, and must stop when it is
 * interrupted. The tests use real broker processes.
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { brokersOf } from './text-round-trip.ts';

/**
 * Starts a CLI command in the background. `said(text)` waits until the command has printed `text`
 * to stderr.
 */
async function begin(
  cluster: ClusterProcesses,
  ...args: string[]
): Promise<{
  child: ChildProcessWithoutNullStreams;
  said: (text: string) => Promise<void>;
  stderr: () => string;
}> {
  const env = { ...process.env, ...brokersOf(cluster) };
  const child = spawn(process.execPath, [await builtCommand(), ...args], { env, stdio: 'pipe' });
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => {
    stderr += chunk.toString();
  });
  const said = async (text: string): Promise<void> => {
    await expect.poll(() => stderr).toContain(text);
  };
  return { child, said, stderr: () => stderr };
}

test('a broker does not log that it is ready until it actually is ready', async () => {
  await using cluster = await ClusterProcesses.format();
  const events = (): string[] =>
    cluster
      .logOf(1)
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => (JSON.parse(line) as { event: string }).event);
  cluster.startBroker(1);
  await cluster.until('broker 1 listens', async () => events().includes('broker-started'));
  // A single broker cannot elect a leader, so it never becomes ready.
  expect(events()).not.toContain('broker-ready');
  cluster.startBroker(2);
  cluster.startBroker(3);
  await cluster.until('broker 1 is ready', async () => events().includes('broker-ready'));
  expect(cluster.logOf(1)).toContain('"message":"Broker 1 is ready: ws://');
});

test('during an outage, the produce and consume commands report what they are waiting for, and stop when interrupted', async () => {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic('demo');
  const reading = await begin(cluster, 'consume', 'demo');
  const { child, said, stderr } = await begin(cluster, 'produce', 'demo');
  child.stdin.write('zero\n');
  await once(reading.child.stdout, 'data');
  const leader = await cluster.leaderOf({ topic: 'demo', partition: 0 });
  for (const nodeId of cluster.nodeIds) if (nodeId !== leader) await cluster.kill9(nodeId);
  child.stdin.write('one\ntwo\n');
  await said('2 records are still not acknowledged');
  expect(stderr()).toContain('npx flotilla cluster health');
  child.kill('SIGTERM');
  const [code] = (await once(child, 'close')) as [number];
  expect(code).toBe(130);
  expect(stderr()).toContain('2 records were not acknowledged');
  await reading.said('demo/0 has been unreadable for');
  reading.child.kill('SIGTERM');
  await once(reading.child, 'close');
  expect(reading.stderr()).toContain('1 record, 4 B');
  const late = await begin(cluster, 'produce', 'demo');
  const closed = once(late.child, 'close');
  late.child.stdin.end('three\n');
  await late.said('cannot reach a majority');
  await cluster.restart(cluster.nodeIds.find((nodeId) => nodeId !== leader)!);
  expect(await closed).toEqual([0, null]);
});
