// Goal: the restore commands of the manual work as typed.
// Method: the built CLI against a broker process that archives to a directory.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test, onTestFinished } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { withArchive } from '../../support/archive-world.ts';
import { ScriptedProducer } from '../../support/transaction-world.ts';
import { DirectoryStore } from '../../../src/nodejs/object-stores/directory-store.ts';

const bucket = mkdtempSync(join(tmpdir(), 'flotilla-restore-'));
const url = pathToFileURL(bucket).href;
let cluster: ClusterProcesses;

beforeAll(async () => {
  const settings = { 'remote.storage.url': url, 'remote.upload.interval.ms': 1000 };
  cluster = await ClusterProcesses.start({ brokers: 1, settings });
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(bucket, { recursive: true, force: true });
});

async function run(words: string, input = '') {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const { code, stdout, stderr } = await flotilla(words.split(' '), { env, input });
  return { code, text: stdout.toString() + stderr };
}

function untilArchived(topic: string, start: number, end: number) {
  return cluster.until(`${topic} is archived`, async () => {
    const { text } = await run(`restore --from ${url} --topic ${topic} --as preview --dry-run`);
    return new RegExp(`^preview +0 +${start} +${end} `, 'm').test(text);
  });
}

const valuesOf = async (topic: string) => (await run(`consume ${topic} -o start -e`)).text;

test('--at undoes a trim, and --dry-run shows that first', async () => {
  await cluster.createTopic('orders');
  await run('produce orders', 'tea\nmilk\nrice\n');
  await untilArchived('orders', 0, 3);
  const time = new Date().toISOString();
  await run('topic trim orders --before 2 --yes');
  await untilArchived('orders', 2, 3);

  const undo = `restore --from ${url} --topic orders --as orders-before --at ${time}`;
  const preview = await run(`${undo} --dry-run`);
  expect(preview.text).toMatch(/^orders-before +0 +0 +3 [^]*Would restore 1 topic/m);
  expect((await run('topic list')).text).not.toContain('orders-before');
  const { code, text } = await run(undo);
  expect([code, text]).toEqual([0, expect.stringMatching(/from the catalog of \S+Z/)]);
  expect(await valuesOf('orders-before')).toContain('tea\nmilk\nrice\n');

  for (const [wrong, problem] of [
    ['2020-01-01T00:00Z', /does not reach back[^]*choose a time between \S+Z and now/],
    ['2999-01-01T00:00Z', /is in the future/],
    ['yesterday', /must be a time/],
  ] as const) {
    const result = await run(`restore --from ${url} --topic orders --as other --at ${wrong}`);
    expect([result.code === 0, result.text]).toEqual([false, expect.stringMatching(problem)]);
  }
});

test('the undo command of a trim works although the clock of the CLI is ahead', async () => {
  await cluster.createTopic('events');
  await run('produce events', 'tea\nmilk\n');
  await untilArchived('events', 0, 2);
  const skew = `const { now } = Date;
    globalThis.Date = class extends Date {
      static now = () => now() + 3_600_000;
      constructor(time = Date.now()) { super(time); }
    };`;
  const env = {
    FLOTILLA_BROKERS: cluster.urls[0]!,
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(skew)}`,
  };
  const { stderr } = await flotilla('topic trim events --before 1 --yes'.split(' '), { env });
  await untilArchived('events', 1, 2);
  await flotilla(/restore --from .*/.exec(stderr)![0].split(' '), { env });
  expect(await valuesOf('events-before')).toContain('tea\nmilk\n');
});

test('--skip-damaged finishes a restore that a missing object has stopped', async () => {
  await cluster.createTopic('mails');
  await run('produce mails', 'first\n');
  await untilArchived('mails', 0, 1);
  const [topic] = await cluster.waitLed('mails');
  const { clusterId } = await cluster.ask((client) => client.describeCluster());
  const directory = join(bucket, clusterId, topic!.topicId!, '0');
  const objects = readdirSync(directory).filter((name) => /^\d+-/.test(name));
  await run('produce mails', 'second\n');
  await untilArchived('mails', 0, 2);
  // Without the topic, no leader can upload the object again.
  await run('topic delete mails --yes');
  for (const name of objects) rmSync(join(directory, name));

  const restore = `restore --from ${url} --topic mails`;
  expect((await run(`${restore} --dry-run`)).text).toMatch(/^mails +0 +0 +2 .* 0 to 0$/m);
  const stopped = await run(restore);
  expect([stopped.code, stopped.text]).toEqual([1, expect.stringContaining('--skip-damaged')]);
  const { code, text } = await run(`${restore} --skip-damaged`);
  expect([code, text]).toEqual([0, expect.stringContaining('Skipping offsets 0 to 0 of mails/0')]);
  expect(await valuesOf('mails')).toMatch(/^second\n/);
});

test('a restore that leaves out later transactions fails, and a flag brings them back', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-restore-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const objects = await withArchive({}, async (world) => {
    await world.create('pay');
    const producer = await world.use((one) => ScriptedProducer.start(one, 'teller'));
    await world.sleep(2000);
    world.bucket.faultOf = (_, key) => (key.includes('/catalog/') ? 'fail' : undefined);
    await producer.send({ topic: 'pay', partition: 0 }, 'late');
    await producer.end('commit');
    await world.caughtUp('pay');
    return world.bucket.objects;
  });
  const store = new DirectoryStore(directory);
  for (const [key, { bytes }] of objects) await store.put(key, [bytes]);
  const restore = `restore --from ${store.url} --topic pay --config retention.ms=-1`;
  expect(await run(restore)).toEqual({
    code: 1,
    text: expect.stringMatching(/holds 1 record[^]*--partial-transactions/),
  });
  expect((await run(`${restore} --as pay-all --partial-transactions`)).code).toBe(0);
  expect(await valuesOf('pay-all')).toContain('late');
});
