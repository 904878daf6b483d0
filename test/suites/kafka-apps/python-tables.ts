/**
 * Tests that Faust and Quix Streams restore their per-key counts from a compacted changelog topic
 * after their local state is deleted.
 */
import { removeSync } from 'fs-extra/esm';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { compact } from './compaction.ts';
import { PythonProcess } from './program.ts';

const KEYS = Array.from({ length: 10 }, (_, at) => `key-${at}`);
const ROUNDS = 20;

interface Table {
  readonly topic: string;
  /** The file name of the Python script, followed by its arguments. */
  readonly program: readonly [string, ...string[]];
  /**
   * Send nothing until the program has printed this line. Faust resumes its input before it has
   * restored the table and sought to the committed offset, so it miscounts records that are waiting.
   */
  readonly readyLine?: string;
}

export const showFaust = (cluster: ClusterProcesses): Promise<string> =>
  showTable(cluster, {
    topic: 'faust-records',
    program: ['faust_counts.py', 'worker', '--without-web'],
    readyLine: 'ready',
  });

export const showQuix = (cluster: ClusterProcesses): Promise<string> =>
  showTable(cluster, { topic: 'quix-records', program: ['quix_counts.py'] });

async function showTable(
  cluster: ClusterProcesses,
  { topic, program, readyLine }: Table,
): Promise<string> {
  await cluster.createTopic(topic, 1);
  const state = join(cluster.directory, 'state');
  const counts = new Map<string, number>();
  const [file, ...args] = program;
  let isReady = false;
  const start = (): PythonProcess => {
    isReady = readyLine === undefined;
    const path = fileURLToPath(new URL(file, import.meta.url));
    const env = { BROKERS: cluster.kafkaAddresses.join(','), STATE: state };
    const started = new PythonProcess([path, ...args], join(cluster.directory, 'table.log'), env);
    started.onLine((line) => {
      if (line === readyLine) isReady = true;
      const [key = '', count] = line.split(' ');
      if (KEYS.includes(key)) counts.set(key, Number(count));
    });
    return started;
  };
  /**
   * Sends one record per key, and waits until the application has counted them all. Waiting after
   * each round ensures that every intermediate count is written to the changelog.
   */
  const count = async (running: PythonProcess, round: number): Promise<void> => {
    await cluster.until('the program is ready', async () => isReady || !running.isRunning);
    await send(cluster, topic);
    const isCounted = (): boolean => KEYS.every((key) => counts.get(key) === round);
    const isOver = (): boolean => KEYS.some((key) => (counts.get(key) ?? 0) > round);
    await cluster.until(
      `every key has ${round} records`,
      async () => isCounted() || isOver() || !running.isRunning,
    );
    if (isCounted()) return;
    const found = [...counts.values()].join(', ');
    throw new Error(`the counts are ${found} in round ${round}: ${running.lastWords}`);
  };
  await using before = start();
  for (let round = 1; round <= ROUNDS; round += 1) await count(before, round);
  await before.interrupt();
  const topics = await cluster.ask((client) => client.describeTopics());
  const changelogs = topics.map(({ name }) => name).filter((name) => name.includes('changelog'));
  const compacted = await compact(cluster, ...changelogs);
  removeSync(state);
  await using after = start();
  await count(after, ROUNDS + 1);
  return `${KEYS.length} counts restored; ${compacted}`;
}

async function send(cluster: ClusterProcesses, topic: string): Promise<void> {
  const encoder = new TextEncoder();
  const builder = new BatchBuilder();
  for (const key of KEYS) {
    const record = { key: encoder.encode(key), value: encoder.encode('x') };
    builder.append({ ...record, timestampMs: Date.now() });
  }
  const request = { topic, partition: 0, acks: -1, timeoutMs: 30_000 } as const;
  await cluster.ask((client) => client.produce({ ...request, records: builder.finish() }));
}
