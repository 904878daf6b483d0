/**
 * Default librdkafka producers, which are not idempotent, offer a partition far more than its disks
 * take. Every record must be acknowledged, and stored once. `FLOTILLA_MAIN` selects another build.
 */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SlowDisk } from '../../../bench/systems/slow-disk.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';

const PYTHON = '/usr/bin/python3';
const TP = { topic: 'slow', partition: 0 };
const PRODUCERS = 14;
const RECORDS_EACH = 24;
/** A sync covers at most 8 MiB, so the disks take less than 6 MB/s on any machine. */
const SYNC_MS = 1500;

export async function showSlowDisk(): Promise<string> {
  if (spawnSync(PYTHON, ['-c', 'import confluent_kafka']).status !== 0)
    return 'skipped: librdkafka is not installed (apt-get install python3-confluent-kafka)';
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-slow-disk-'));
  try {
    return await overload(new SlowDisk(directory, 'all'));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function overload(disk: SlowDisk): Promise<string> {
  const main = process.env['FLOTILLA_MAIN'];
  await using cluster = await ClusterProcesses.start({
    environmentOf: () => ({ wrapper: disk.wrapper }),
    ...(main !== undefined && { commandOf: () => main }),
  });
  await cluster.createTopic(TP.topic);
  disk.setSyncMs(SYNC_MS);
  const script = join(import.meta.dirname, 'slow-disk.py');
  const args = [script, cluster.kafkaAddresses.join(), TP.topic, String(RECORDS_EACH)];
  const startMs = performance.now();
  const outputs = await Promise.all(
    Array.from({ length: PRODUCERS }, () => promisify(execFile)(PYTHON, args)),
  );
  const seconds = Math.round((performance.now() - startMs) / 1000);
  disk.setSyncMs(0);
  assert.ok(disk.delayedSyncs() > 0, 'no sync was delayed');
  const acknowledged = outputs.reduce((sum, { stdout }) => sum + Number(stdout), 0);
  const { offset: stored } = await cluster.until('the log end is known', () =>
    cluster.ask((client) => client.listOffsets({ ...TP, at: { kind: 'latest' } })),
  );
  const sent = PRODUCERS * RECORDS_EACH;
  const figures = `${sent} records of 900 KB from ${PRODUCERS} librdkafka producers, with syncs of ${SYNC_MS} ms: ${acknowledged} acknowledged and ${stored} stored in ${seconds} s`;
  assert.ok(acknowledged === sent && stored === sent, figures);
  return figures;
}
