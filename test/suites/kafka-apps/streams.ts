/**
 * Checks that Kafka Streams restores its tables from their changelog topics after its state
 * directory is deleted. A lost or stale changelog record would show up as a wrong total.
 */
import { removeSync } from 'fs-extra/esm';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { compact } from './compaction.ts';
import { JavaProcess } from './program.ts';

const RECORDS = 10_000;
const PROGRAM = fileURLToPath(new URL('Counts.java', import.meta.url));

export async function showStreams(cluster: ClusterProcesses): Promise<string> {
  await cluster.createTopic('words', 3);
  const state = join(cluster.directory, 'state');
  const start = (): JavaProcess => {
    const args = [PROGRAM, cluster.kafkaAddresses.join(','), state];
    return new JavaProcess(args, join(cluster.directory, 'streams.log'));
  };
  const count = async (program: JavaProcess, records: number): Promise<void> => {
    const wanted = `${records} ${records}`;
    await cluster.until(`both tables have ${records}`, async () => {
      return (await program.ask('totals')) === wanted;
    });
  };
  await using before = start();
  await before.ask('ready');
  await before.ask(`write ${RECORDS}`);
  await count(before, RECORDS);
  await before.finish();
  const compacted = await compact(cluster, 'counts-all-changelog', 'counts-daily-changelog');
  removeSync(state);
  await using after = start();
  await after.ask('ready');
  const restored = await after.ask('totals');
  if (restored !== `${RECORDS} ${RECORDS}`) throw new Error(`restored: ${restored}`);
  await after.ask(`write ${RECORDS}`);
  await count(after, 2 * RECORDS);
  return `two tables that had counted ${RECORDS} records were restored from their changelogs, and counting continued; ${compacted}`;
}
