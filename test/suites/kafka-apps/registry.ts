/**
 * Checks that a schema registry still has all of its schemas when it restarts after its topic has
 * been compacted.
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { compact } from './compaction.ts';
import { JavaProcess } from './program.ts';

const PROGRAM = fileURLToPath(new URL('Registry.java', import.meta.url));
const SUBJECTS = 20;

export async function showRegistry(cluster: ClusterProcesses): Promise<string> {
  const start = (): JavaProcess =>
    new JavaProcess(
      [PROGRAM, cluster.kafkaAddresses.join(',')],
      join(cluster.directory, 'registry.log'),
    );
  let known = '';
  await using first = start();
  for (let at = 0; at < SUBJECTS; at += 1) {
    await first.ask(`register orders-${at} 1 "string"`);
    await first.ask(`register orders-${at} 1 "int"`);
    known = await first.ask(`register orders-${at} 2 "long"`);
    if (at % 2 === 0) known = await first.ask(`delete orders-${at} 1`);
  }
  await first.finish();
  const compacted = await compact(cluster, '_schemas');
  await using again = start();
  const found = await again.ask('list');
  if (found !== known) throw new Error(`${found} after the restart, but ${known} before it`);
  await again.ask('register orders-0 3 "double"');
  return `${SUBJECTS} subjects were restored; ${compacted}`;
}
