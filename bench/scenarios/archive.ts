/**
 * Measures the overhead and throughput of archiving to an object store:
 * `npm run bench -- archive [MEGABYTES] [BROKERS] [SYNC_MS]`.
 *
 * SYNC_MS adds a delay to each disk sync. It also gives the producer the batch size and in-flight
 * limit of Kafka's Java client. The bottleneck is then the disk instead of the CPU.
 *
 * The archive is a local MinIO server if MinIO is installed, and otherwise a directory. MinIO
 * shares the CPU and disk with the brokers, so the overhead is higher here than with a remote
 * bucket.
 */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { installNatives } from '../../src/nodejs/natives.ts';
import type { FlotillaConnection } from '../../src/client/connection/node-connection.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { endOffsetOf } from '../../src/storage/reading/find-timestamp.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { startMinio } from '../../test/support/s3-servers.ts';
import { flotilla } from '../../test/support/run-command.ts';
import { cpuSecondsOf, metricsOf, totalOf } from '../support/broker-metrics.ts';
import { slowSyncWrapper } from './cloud-disk/slow-sync.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median } from '../support/statistics.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';

const [MEGABYTES, BROKERS, SYNC_MS] = benchCommand('archive')
  .argument('[megabytes]', 'size of each run', parseCount, 400)
  .argument('[brokers]', 'number of brokers', parseCount, 3)
  .argument('[sync-ms]', 'delay added to each sync', parseAmount(0, 1000), 0)
  .parse().processedArgs as [number, number, number];
const [RECORDS_PER_BATCH, IN_FLIGHT] = SYNC_MS === 0 ? [250, 8] : [16, 5];
const BATCHES = Math.round((MEGABYTES * 1000) / RECORDS_PER_BATCH);
const END = BATCHES * RECORDS_PER_BATCH;
const READERS = 100;
/**
 * Turns off leader rebalancing. The benchmark's client connects to the partition's leader. If
 * leadership moved, every request would have to be forwarded to the new leader.
 */
const FIXED_LEADERS = { 'auto.leader.rebalance.enable': false };
const TIERED = {
  'remote.storage.enable': 'true',
  'local.retention.bytes': '0',
  'segment.bytes': `${MEGABYTES * 2e4}`,
};

async function megabytesPerSecond(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return (1000 * MEGABYTES) / (performance.now() - startedMs);
}

async function clientOf(cluster: ClusterProcesses, topic: string): Promise<FlotillaConnection> {
  return cluster.client(await cluster.leaderOf({ topic, partition: 0 }));
}

async function produce(cluster: ClusterProcesses, topic: string, configs = {}): Promise<number> {
  await cluster.createTopic(topic, 1, configs);
  const client = await clientOf(cluster, topic);
  const builder = new BatchBuilder();
  for (let n = 0; n < RECORDS_PER_BATCH; n += 1) {
    builder.append({ key: null, value: randomBytes(1000), timestampMs: Date.now() });
  }
  const request = {
    topic,
    partition: 0,
    acks: -1,
    timeoutMs: 30_000,
    records: builder.finish(),
  } as const;
  let sent = 0;
  // Retry rejected writes. If the leader's disk falls behind, the leader transfers its leadership
  // and rejects writes during the transfer.
  const sendAgainIfRejected = async (error: unknown): Promise<void> => {
    if (!(error instanceof BrokerError) || error.written !== 'no' || !error.retriable) throw error;
    sent -= 1;
    await sleep(10);
  };
  const send = async (): Promise<void> => {
    while (sent < BATCHES) {
      sent += 1;
      await client.produce(request).catch(sendAgainIfRejected);
    }
  };
  return megabytesPerSecond(() => Promise.all(Array.from({ length: IN_FLIGHT }, send)));
}

async function read(client: FlotillaConnection, topic: string, from = 0, to = END): Promise<void> {
  for (let offset = from; offset < to;) {
    const limits = { bytesMin: 1, bytesMax: 1 << 20, waitMsMax: 10_000 };
    const last = (await client.fetch({ topic, partition: 0, offset, ...limits })).batches.at(-1);
    if (last !== undefined) offset = endOffsetOf(last);
  }
}

/** The CPU time includes the uploads that follow the last write. */
async function measureProduce(cluster: ClusterProcesses, topic: string, hasBackup: boolean) {
  const cpuBefore = await cpuSecondsOf(cluster);
  const rate = await produce(cluster, topic);
  if (hasBackup) {
    await cluster.until(
      'the backup is complete',
      async () => (await totalOf(cluster, 'flotilla_archive_lag_seconds')) === 0,
    );
  }
  const cpuSeconds = (await cpuSecondsOf(cluster)) - cpuBefore;
  return { rate, cpuMs: (1000 * cpuSeconds) / MEGABYTES };
}

/**
 * Compares produce performance with and without a backup. The two clusters are measured
 * alternately, so that changes in the machine's speed affect both. The first round is a warm-up and
 * is not counted.
 */
async function compareProduce(plain: ClusterProcesses, backedUp: ClusterProcesses): Promise<void> {
  const measured = await takeTurns([plain, backedUp], { rounds: 5, warmUps: 1 }, (cluster, round) =>
    measureProduce(cluster, `plain-${round}`, cluster === backedUp),
  );
  for (const [at, name] of ['without a backup', 'with a backup'].entries()) {
    const results = measured[at]!;
    show(`produce ${name}`, median(results.map(({ rate }) => rate)));
    show('  broker CPU', median(results.map(({ cpuMs }) => cpuMs)), 'ms per MB');
  }
}

function show(name: string, value: number, unit = 'MB/s'): void {
  console.log(`${name}: ${value.toFixed(1)} ${unit}`);
}

async function peakCacheBytes(cluster: ClusterProcesses): Promise<number> {
  const leader = await cluster.leaderOf({ topic: 'tiered', partition: 0 });
  const share = Math.floor(END / READERS);
  const reading = Promise.all(
    Array.from({ length: READERS }, async (_, n) =>
      read(await clientOf(cluster, 'tiered'), 'tiered', n * share, (n + 1) * share),
    ),
  ).then(() => true);
  let peak = 0;
  for (let isDone = false; !isDone;) {
    peak = Math.max(peak, (await metricsOf(cluster, leader))('flotilla_archive_cache_bytes'));
    isDone = await Promise.race([reading, sleep(100, false)]);
  }
  return peak;
}

async function main(directory: string): Promise<void> {
  await using minio = await startMinio(directory);
  const url = minio?.url ?? pathToFileURL(join(directory, 'bucket')).href;
  const access = minio && {
    'remote.storage.endpoint': minio.endpoint,
    'remote.storage.credentials.location': minio.credentialsFile,
  };
  const settings = {
    'remote.storage.url': url,
    'remote.upload.interval.ms': 2000,
    'log.retention.check.interval.ms': 500,
    ...FIXED_LEADERS,
    ...access,
  };
  console.log(
    `${MEGABYTES} MB per run, ${BROKERS} brokers, ${minio === undefined ? 'a directory' : 'MinIO'}`,
  );
  const wrapper = slowSyncWrapper(directory, SYNC_MS);
  await using target = await ClusterProcesses.start({
    brokers: BROKERS,
    settings: FIXED_LEADERS,
    environmentOf: () => ({ wrapper }),
  });
  await using cluster = await ClusterProcesses.start({
    brokers: BROKERS,
    settings,
    environmentOf: () => ({ wrapper }),
    waitMsMax: 60_000,
  });
  await compareProduce(target, cluster);
  if (SYNC_MS > 0) return;
  await produce(cluster, 'tiered', TIERED);
  await cluster.until('the topic is only in the archive', async () => {
    const { replicas } = await cluster.ask((client) =>
      client.describePartition({ topic: 'tiered', partition: 0 }),
    );
    return replicas.every((one) => one.isReachable && one.logStartOffset === END);
  });
  for (const [name, topic] of [
    ['disk', 'plain-5'],
    ['the archive', 'tiered'],
  ] as const) {
    const client = await clientOf(cluster, topic);
    show(`read from ${name}`, await megabytesPerSecond(() => read(client, topic)));
  }
  show(
    `peak cache size with ${READERS} readers`,
    (await peakCacheBytes(cluster)) / 2 ** 20,
    'MiB of 64',
  );
  const options =
    minio === undefined
      ? []
      : ['--endpoint', minio.endpoint, '--credentials-file', minio.credentialsFile];
  const restore = async (): Promise<void> => {
    const { code, stderr } = await flotilla([
      'restore',
      '--from',
      url,
      ...options,
      '--topic',
      'tiered',
      '--broker',
      target.urls.join(','),
    ]);
    if (code !== 0) throw new Error(stderr);
  };
  show('restore, including the start of the command', await megabytesPerSecond(restore));
}

installNatives();
const directory = mkdtempSync(join(tmpdir(), 'flotilla-bench-archive-'));
await main(directory).finally(() => rmSync(directory, { recursive: true, force: true }));
