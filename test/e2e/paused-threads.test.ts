// Goal: a broker that lost its lock while it was paused writes nothing more, on any thread. Method: a real process gets SIGSTOP
// while its journals have records, and goes on when these are due to move to the files of their logs.
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ClusterProcesses } from '../support/cluster-processes.ts';
import { produceText } from '../support/text-records.ts';

const TOPIC = 'orders';
const PARTITIONS = Array.from({ length: 24 }, (_, partition) => partition);
/** Longer than records stay in a journal. */
const PAUSE_MS = 11_000;

function filesOfShards(data: string): string[] {
  return readdirSync(data, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.startsWith(TOPIC) || name.startsWith('threads'))
    .map((name) => `${name} ${statSync(join(data, name)).size}`)
    .toSorted();
}

it.skipIf(process.platform === 'win32')('writes nothing after its lock was taken', async () => {
  await using cluster = await ClusterProcesses.start({ brokers: 1, settings: { threads: 3 } });
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  await cluster.waitLed(TOPIC);
  await cluster.ask((client) =>
    Promise.all(PARTITIONS.map((partition) => produceText(client, TOPIC, ['one'], partition))),
  );
  const { dataPath } = cluster.place(1);
  const ended = cluster.endOf(1);

  cluster.signal(1, 'SIGSTOP');
  await sleep(PAUSE_MS);
  const lock = join(dataPath, 'lock');
  for (const name of readdirSync(lock)) rmSync(join(lock, name));
  const before = filesOfShards(dataPath);
  cluster.signal(1, 'SIGCONT');

  expect(await ended).toBe('exit code 1');
  expect(filesOfShards(dataPath)).toEqual(before);
});
