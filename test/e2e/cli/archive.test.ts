// Goal: `archive repair`, `archive reset` and `archive purge` work as the manual types them.
// Method: the built CLI against a test cluster that archives to a directory.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { Kafka, logLevel } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { flotilla } from '../../support/run-command.ts';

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
