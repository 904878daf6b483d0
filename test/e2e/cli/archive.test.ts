// Goal: the commands that change an archive, or recover with it, work as the manual types them.
// Method: the built CLI against a test cluster that archives to a directory.
import { cpSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { Kafka, logLevel } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

it('shows what a reset drops, keeps it, and erases it on request', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-archive-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const url = pathToFileURL(directory).href;
  const config = { 'remote.storage.url': url, 'remote.upload.interval.ms': 200 };
  await using cluster = await startCluster({ brokers: 3, config });
  const run = async (words: string): Promise<string> => {
    const env = { FLOTILLA_BROKERS: cluster.url };
    const { stdout, stderr } = await flotilla(words.split(' '), { env });
    return stdout.toString() + stderr;
  };
  const retainedHeads = () =>
    readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) =>
      /history./.test(path),
    );
  await run('topic create orders --partitions 1');
  await using producer = new Kafka({
    brokers: [cluster.url],
    logLevel: logLevel.NOTHING,
  }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }, { value: 'milk' }] });
  await expect
    .poll(() => run('archive reset orders/0 --dry-run'), { timeout: 30_000 })
    .toContain('drops offsets 0 to 1');
  expect(retainedHeads()).toEqual([]);
  expect(await run('archive repair orders/0')).toContain('matches its log');
  expect(await run('archive reset orders/0')).toContain('Discarded the archive');
  expect(retainedHeads()).not.toEqual([]);
  expect(await run(`archive purge orders --from ${url}`)).toMatch(
    /Erased \d+ objects of orders\/0/,
  );
  expect(retainedHeads()).toEqual([]);
  expect(await run('archive reset --bucket')).toContain('has started a new archive');
});

it('undoes a trim of records that were not archived yet, and refuses to give up a running majority', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-archive-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const config = { 'remote.storage.url': pathToFileURL(directory).href };
  await using cluster = await startCluster({ brokers: 3, config });
  const run = async (words: string, { input = '', url = cluster.url } = {}): Promise<string> => {
    const env = { FLOTILLA_BROKERS: url };
    const { stdout, stderr } = await flotilla(words.split(' '), { env, input });
    return stdout.toString() + stderr;
  };
  await expect
    .poll(() => readdirSync(directory, { recursive: true }).join(), { timeout: 30_000 })
    .toContain('catalog');
  await run('topic create orders --partitions 1');
  await run('produce orders', { input: 'tea\nmilk\n' });
  const [undo] = /restore --from .*/.exec(await run('topic trim orders --before 2 --yes'))!;
  await run(undo);
  expect(await run('consume orders-before -o start -e')).toContain('tea\nmilk\n');
  expect(await run('archive repair')).toContain('No archive differs from its log');

  cluster.partition([3], [1, 2]);
  const isolated = { url: cluster.brokers[2]!.url };
  await expect
    .poll(() => run('cluster health', isolated), { timeout: 30_000 })
    .toMatch(/Broker 1 cannot[^]*Broker 2 cannot/);
  await expect
    .poll(() => run('cluster recover --yes', isolated), { timeout: 30_000 })
    .toMatch(/Broker \d is not lost: it responds at/);
  cluster.heal();
});

it('repairs every partition whose log was rewound, with one command', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-archive-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const url = pathToFileURL(directory).href;
  const settings = { 'remote.storage.url': url, 'remote.upload.interval.ms': 200 };
  await using cluster = await ClusterProcesses.start({ brokers: 1, settings });
  const { dataPath, url: broker } = cluster.place(1);
  const run = async (words: string, input = ''): Promise<string> => {
    const env = { FLOTILLA_BROKERS: broker };
    const { stdout, stderr } = await flotilla(words.split(' '), { env, input });
    return stdout.toString() + stderr;
  };
  const prints = (words: string) => expect.poll(() => run(words), { timeout: WAIT_MS_MAX });
  const topics = ['mails', 'orders'];
  for (const topic of topics) await cluster.createTopic(topic);
  // A copy from before the archive began would not recognize the bucket.
  await prints(`archive check --from ${url}`).toMatch(/mails[^]*orders/);
  await cluster.stopBroker(1);
  cpSync(dataPath, `${dataPath}-copy`, { recursive: true });
  await cluster.restart(1);
  for (const topic of topics) {
    await run(`produce ${topic}`, 'tea\nmilk\n');
    await prints(`archive reset ${topic}/0 --dry-run`).toContain('offsets 0 to 1');
  }
  await cluster.stopBroker(1);
  rmSync(dataPath, { recursive: true });
  renameSync(`${dataPath}-copy`, dataPath);
  await cluster.restart(1);

  await prints('archive repair --dry-run').toMatch(/mails\/0[^]*orders\/0/);
  expect(await run('archive repair --yes')).toMatch(/Repaired.*mails\/0[^]*Repaired.*orders\/0/);
  await prints('archive repair').toContain('No archive differs from its log');
});
