// Goal: `broker discard` refuses a directory that is needed, and says what a damaged one holds.
// Method: the command against real brokers, following the advice that they print.
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { batchOf } from '../../support/sim-broker.ts';

const ALONE = { topic: 'alone', partition: 0 };

function commandFor(cluster: ClusterProcesses) {
  return async (...words: string[]) => {
    const env = { FLOTILLA_BROKERS: cluster.urls.join() };
    const { code, stdout, stderr } = await flotilla(words, { env });
    return { code, text: `${stdout.toString()}${stderr}` };
  };
}

const failure = (text: string) => ({ code: 1, text: expect.stringContaining(text) as string });

it('refuses a member, and discards it once it is removed, although it never learned that', async () => {
  await using cluster = await ClusterProcesses.start();
  const run = commandFor(cluster);
  await cluster.waitHealthy();
  const { dataPath, configPath } = cluster.place(3);
  const discard = (id: string) => run('broker', 'discard', id, '--config', configPath, '--yes');
  expect(await discard('3')).toEqual(failure('is in use'));
  await cluster.stopBroker(3);
  expect(await discard('2')).toEqual(failure('belongs to broker 3, not to broker 2'));
  expect(await discard('3')).toEqual(failure('Broker 3 is a member'));

  await cluster.until('broker 3 is removed', async () => {
    const { text } = await run('broker', 'remove', '3');
    return text.includes('"npx flotilla broker discard 3 --data DIR"');
  });
  writeFileSync(join(dataPath, 'notes.txt'), '');
  // It asks until the broker that responds has seen the commit too.
  const { text } = await cluster.until('the data is discarded unasked', async () => {
    const result = await run('broker', 'discard', '3', '--data', dataPath);
    return result.code === 0 && result;
  });
  expect(text).toMatch(/^Discarded the data of broker 3.*\n.*notes\.txt/);
  expect(readdirSync(dataPath)).toEqual(['lock', 'notes.txt']);
  expect(await discard('3')).toEqual({ code: 0, text: expect.stringContaining('no broker') });
});

it('names the only copy of a partition in a damaged directory, which can be exported', async () => {
  await using cluster = await ClusterProcesses.start();
  const run = commandFor(cluster);
  await cluster.waitHealthy();
  const topic = { name: ALONE.topic, partitionCount: 1, replicationFactor: 1 };
  await cluster.ask((client) => client.createTopic(topic));
  await cluster.waitLed(ALONE.topic);
  const id = await cluster.leaderOf(ALONE);
  const request = { ...ALONE, records: batchOf('tea'), acks: -1, timeoutMs: 30_000 } as const;
  await cluster.ask((client) => client.produce(request), id);
  await cluster.stopBroker(id);
  const { dataPath, configPath } = cluster.place(id);
  const discard = ['broker', 'discard', '--data', dataPath];
  expect(await run(...discard, '--yes')).toEqual(failure('it is not damaged'));

  writeFileSync(join(dataPath, 'hard-state'), 'damaged');
  const start = await run('broker', 'start', '--config', configPath);
  expect(start).toEqual(failure(`"npx flotilla ${discard.join(' ')}"`));
  await cluster.until('the cluster describes the partition', async () => {
    const { code, text } = await run(...discard);
    expect(code).toBe(1);
    return /alone\/0 +0 to 0 +none[^]*No other broker has a replica of alone\/0\./.test(text);
  });

  writeFileSync(join(dataPath, 'meta.properties'), 'damaged');
  expect((await run(...discard)).text).toMatch(/meta\.properties is damaged[^]*alone\/0 +0 to 0/);
  const exported = await run('log', 'export', '--data', dataPath, '--topic', ALONE.topic);
  expect(exported).toEqual({ code: 0, text: expect.stringContaining('"tea"') });
  expect((await run(...discard, '--yes')).code).toBe(0);
  expect(readdirSync(dataPath)).toEqual(['lock']);
});
