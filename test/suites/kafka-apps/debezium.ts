/**
 * Checks that a restarted Debezium engine resumes where it stopped, even though its offsets topic
 * was compacted in the meantime.
 */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { compact } from './compaction.ts';
import { JavaProcess } from './program.ts';

const PROGRAM = fileURLToPath(new URL('Debezium.java', import.meta.url));
const LINES_EACH = 5;
const ROUNDS = 4;

export async function showDebezium(cluster: ClusterProcesses): Promise<string> {
  const file = join(cluster.directory, 'source.txt');
  const got: string[] = [];
  const start = (): JavaProcess => {
    const args = [PROGRAM, cluster.kafkaAddresses.join(','), file];
    const engine = new JavaProcess(args, join(cluster.directory, 'debezium.log'));
    engine.onLine((line) => got.push(line));
    return engine;
  };
  let written = 0;
  const arrive = async (): Promise<void> => {
    appendFileSync(file, `line ${written}\n`);
    written += 1;
    await cluster.until(`line ${written} arrives`, async () => got.length >= written);
  };
  appendFileSync(file, '');
  await using first = start();
  for (let at = 0; at < LINES_EACH * ROUNDS; at += 1) await arrive();
  await first.finish();
  const compacted = await compact(cluster, 'debezium-offsets');
  await using _ = start();
  for (let at = 0; at < LINES_EACH; at += 1) await arrive();
  if (got.length !== written)
    throw new Error(`${got.length} lines arrived, but ${written} were written`);
  return `${written} lines, each once; ${compacted}`;
}
