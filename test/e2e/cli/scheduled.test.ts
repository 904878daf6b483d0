// Goal: an operator can list and cancel scheduled records.
// Method: run the built CLI against a test cluster.
import { expect, it } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { flotilla } from '../../support/run-command.ts';

it('`flotilla scheduled` lists and cancels pending records', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  await using producer = cluster.kafka().producer();
  await producer.connect();
  const at = Date.now() + 3_600_000;
  await producer.schedule({ topic: 'mails', at, messages: [{ id: 'a', key: 'k', value: 'hi' }] });
  await producer.schedule({ topic: 'mails', delay: '2h', messages: [{ id: 'b', value: 'hi' }] });
  const run = (words: string) =>
    flotilla(words.split(' '), { env: { FLOTILLA_BROKERS: cluster.url } });

  const listed = await run('scheduled list mails --limit 1 --format json');
  expect(JSON.parse(listed.stdout.toString())).toMatchObject([
    { id: 'a', due: new Date(at).toISOString(), key: 'k', valueBytes: 2 },
  ]);
  expect(listed.stderr).toContain('the first 1 of 2');
  expect((await run('scheduled cancel mails a')).stderr).toContain('Cancelled 1 scheduled record.');
  expect((await run('scheduled cancel mails a')).stderr).toContain('not pending in mails: a.');
  expect((await run('scheduled list mails')).stdout.toString()).toMatch(/^ID .*\nb .*\n$/);

  const messages = Array.from({ length: 1500 }, () => ({ value: 'hi' }));
  await producer.schedule({ topic: 'mails', at, messages });
  expect((await run('scheduled cancel mails')).stderr).toContain('either ids or --all');
  expect((await run('scheduled cancel mails --all')).stderr).toContain('Cancelled 1501 ');
});
