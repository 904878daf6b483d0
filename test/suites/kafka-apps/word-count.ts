/**
 * Runs the Kafka Streams word count example with exactly_once_v2, while processes are killed 20
 * times. The example writes every intermediate count, so its output reveals any word that was
 * skipped or counted twice.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Feeder, PARTITIONS } from '../scale/exactly-once/feeder.ts';
import { KillRounds } from '../scale/exactly-once/kill-rounds.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { contentsOf, settledContentsOf, valuesOf } from '../../support/partition-contents.ts';
import { JavaProcess } from './program.ts';

const MAIN = 'org.apache.kafka.streams.examples.wordcount.WordCountDemo';
/** These names are hard-coded in WordCountDemo. */
const NAMES = {
  group: 'streams-wordcount',
  input: 'streams-plaintext-input',
  output: 'streams-wordcount-output',
};

const lineOf = (n: number): string => `all few${n % 7} many${n % 101}`;

export async function showWordCount(
  cluster: ClusterProcesses,
  tell: (line: string) => void,
): Promise<string> {
  const { input, output } = NAMES;
  for (const topic of [input, output]) await cluster.createTopic(topic, PARTITIONS);
  const args = [MAIN, writeSettings(cluster)];
  const start = (): JavaProcess => new JavaProcess(args, join(cluster.directory, 'count.log'));
  await using feeder = new Feeder(cluster, input, lineOf);
  await using rounds = new KillRounds(cluster, { ...NAMES, start });
  const kills = await rounds.run(tell);
  await feeder.stop();
  const lines = (await contentsOf(cluster, input)).flatMap(valuesOf);
  const words = lines.flatMap((line) => line.split(' '));
  const counted = await cluster.until('every word is counted', async () => {
    if ((await rounds.consumed()) < lines.length) return undefined;
    const records = (await settledContentsOf(cluster, output)).flatMap((one) => one.records);
    return records.length >= words.length && records;
  });
  const counts = new Map<string, number>();
  for (const { key, value } of counted) {
    const count = add(counts, String(key));
    assert.equal(Number(value.readBigInt64BE()), count, `step ${count} of "${String(key)}"`);
  }
  const expected = new Map<string, number>();
  for (const word of words) add(expected, word);
  assert.deepEqual(counts, expected);
  const written = await contentsOf(cluster, output, { readUncommitted: true });
  const aborted = written.flatMap((one) => one.records).length - counted.length;
  return `${kills}; ${words.length} words, all ${counts.size} counts exact at every step; ${aborted} aborted records`;
}

function add(counts: Map<string, number>, word: string): number {
  const count = (counts.get(word) ?? 0) + 1;
  counts.set(word, count);
  return count;
}

/** Writes the application's properties file, and returns its path. */
function writeSettings(cluster: ClusterProcesses): string {
  const path = join(cluster.directory, 'count.properties');
  const lines = [
    `bootstrap.servers=${cluster.kafkaAddresses.join(',')}`,
    `state.dir=${join(cluster.directory, 'state')}`,
    'processing.guarantee=exactly_once_v2',
    // Use static membership, so that a restarted application can rejoin without waiting for its old
    // session to time out.
    'group.instance.id=only',
  ];
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}
