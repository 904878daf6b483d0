/**
 * Tests disaster recovery with real broker processes. The test destroys a cluster under load and
 * restores its archive into a new cluster. The restore command is killed halfway and then run
 * again. Finally, real clients read the restored tiered topic.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { Kafka, logLevel } from '../../../src/client/index.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../../src/storage/reading/find-timestamp.ts';
import { startClients } from '../interop/clients.ts';
import type { Results } from '../interop/results.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { SECRET_KEY } from '../../support/s3-servers.ts';
import { flotilla } from '../../support/run-command.ts';
import { keyedBatchOf } from '../../support/sim-broker.ts';
import { startConsumers, startOrders } from './workload.ts';

export interface Bucket {
  readonly settings: Readonly<Record<string, string>>;
  /** The command-line options that point `flotilla restore` at this bucket. */
  readonly options: readonly string[];
}

const LOCAL_BYTES = 1024 * 1024;
const EVENTS = { batches: 140, recordsEach: 10, valueBytes: 10_000 };
const EVENT_COUNT = EVENTS.batches * EVENTS.recordsEach;
const TOPICS = {
  events: {
    'remote.storage.enable': 'true',
    'local.retention.bytes': `${LOCAL_BYTES}`,
    'segment.bytes': '250000',
  },
  orders: {},
  invoices: {},
  mails: {},
  table: { 'cleanup.policy': 'compact', 'segment.bytes': '1024', 'min.cleanable.dirty.ratio': '0' },
};
const SETTINGS = {
  'remote.upload.interval.ms': 1000,
  'log.retention.ms': -1,
  'log.retention.check.interval.ms': 500,
  'log.cleaner.backoff.ms': 500,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  // Use long election timeouts, so that a slow test machine does not trigger an election. A leader
  // change could cause a batch to be written twice.
  'raft.election.timeout.min.ms': 4000,
  'raft.election.timeout.max.ms': 6000,
};
/**
 * The test waits until both the consumer group and the share group have reached this offset before
 * it destroys the cluster.
 */
const OFFSET_MIN = 30;
const SLICE_MS = 20;

export async function runDrill(
  bucket: Bucket,
  clientNames: readonly string[],
  results: Results,
): Promise<void> {
  const options = { settings: { ...SETTINGS, ...bucket.settings }, waitMsMax: 90_000 };
  const { contents, orders, clusterId } = await loadAndDestroy(
    await ClusterProcesses.start(options),
    bucket,
  );
  await using cluster = await ClusterProcesses.start(options);
  const client = await cluster.client();
  const args = ['restore', ...bucket.options, '--broker', cluster.urls.join(',')];
  await results.try('a restore that is killed halfway resumes', async () => {
    const child = spawn(process.execPath, [await builtCommand(), ...args], { stdio: 'ignore' });
    const ended = once(child, 'exit');
    const latest = { topic: 'events', partition: 0, at: { kind: 'latest' } } as const;
    let killedAt = 0;
    try {
      // Let the restore process run for only a few milliseconds at a time, and check its progress
      // while it is suspended. Otherwise it could finish before the test kills it.
      while (killedAt === 0) {
        assert.equal(child.exitCode, null, 'the first run has ended');
        child.kill('SIGCONT');
        await sleep(SLICE_MS);
        child.kill('SIGSTOP');
        killedAt = (await client.listOffsets(latest).catch(() => undefined))?.offset ?? 0;
      }
    } finally {
      child.kill('SIGKILL');
      await ended;
    }
    const { code, stdout, stderr } = await flotilla([...args, '--cluster-id', clusterId]);
    assert.equal(code, /^Left out \d+ records? of later/m.test(stdout.toString()) ? 1 : 0, stderr);
    assert.ok(killedAt < EVENT_COUNT, 'the first run had already copied all events');
    return `killed at offset ${killedAt} of ${EVENT_COUNT}. ${stdout.toString().trim()}`;
  });
  await results.try('records and offsets are identical', async () => {
    assert.deepEqual(await contentsOf(client), contents);
    const restored = await read(client, 'orders');
    // The old cluster was still receiving orders when it was destroyed. So the restored topic can
    // have more records than `orders.archived`, and only its beginning is compared.
    assert.deepEqual(restored.slice(0, orders.archived.length), orders.archived);
    const values = new Map(restored.map(([offset, , value]) => [offset, value]));
    for (const [offset, value] of orders.committed) {
      if (offset <= restored.at(-1)![0]) assert.equal(values.get(offset), value);
    }
    assert.ok(restored.every(([, , value]) => !value!.startsWith('aborted')));
    return `${restored.length} orders are restored, and ${orders.committed.size} were acknowledged`;
  });
  await results.try('the group and the queue continue, and skip no order', () =>
    finishOrders(cluster, client),
  );
  await untilTiered(cluster);
  const clients = await startClients(clientNames, cluster, results);
  for (const reader of clients) {
    await results.try(`${reader.name} reads ten times the local retention`, async () => {
      const offsets = await reader.call('readToEnd', {
        topic: 'events',
        end: EVENT_COUNT,
        count: EVENT_COUNT,
      });
      assert.deepEqual(offsets, [...Array(EVENT_COUNT).keys()]);
    });
    await reader.close();
  }
  await results.try('a queue reads ten times the local retention', async () => {
    const kafka = new Kafka({ brokers: cluster.urls, logLevel: logLevel.NOTHING });
    await using worker = kafka.shareConsumer({ groupId: 'history', concurrency: 100 });
    const offsets = new Set<number>();
    await worker.subscribe({ topics: ['events'] });
    await worker.run(async (job) => void offsets.add(Number(job.offset)));
    await cluster.until('the queue has every event', async () => offsets.size === EVENT_COUNT);
  });
  await results.try(
    'the archive is healthy, and no log, view or bundle has the secret',
    async () => {
      const broker = ['--broker', cluster.urls[0]!];
      const { code, stdout, stderr } = await flotilla(['archive', 'status', ...broker]);
      assert.equal(code, 0, stderr);
      const bundle = join(cluster.directory, 'bundle.tar.gz');
      assert.equal((await flotilla(['debug', 'bundle', '--output', bundle, ...broker])).code, 0);
      const view = async (path: string): Promise<string> =>
        (await fetch(`http://127.0.0.1:${cluster.place(1).httpPort}${path}`)).text();
      assert.match(await view('/v1/brokers'), /"lagMs"/);
      const texts = [
        gunzipSync(readFileSync(bundle)).toString(),
        ...cluster.nodeIds.map((id) => cluster.logOf(id)),
        ...(await Promise.all(['/v1/brokers', '/v1/brokers/1/settings', '/metrics'].map(view))),
      ];
      assert.ok(texts.every((text) => !text.includes(SECRET_KEY)));
      return `\n${stdout.toString()}`;
    },
  );
}

/** Runs the consumers on the restored cluster until every order has an invoice and a mail. */
async function finishOrders(cluster: ClusterProcesses, client: FlotillaConnection) {
  const { offsets } = await client.group({ kind: 'fetch-offsets', groupId: 'billing' });
  const { partitions } = await client.share({ kind: 'offsets', groupId: 'mailer' });
  const starts = [offsets[0]?.offset ?? 0, partitions[0]?.startOffset ?? 0];
  assert.ok(Math.min(...starts) > 0, 'the offsets were not restored');
  const orders = await read(client, 'orders');
  await using _ = await startConsumers(cluster.urls);
  for (const topic of ['invoices', 'mails']) {
    await cluster.until(`every order is in ${topic}`, async () => {
      const handled = new Set((await read(client, topic)).map(([, , value]) => value));
      return orders.every(([, , value]) => handled.has(value));
    });
  }
  return `they continued at the offsets ${starts.join(' and ')} of ${orders.at(-1)![0] + 1}`;
}

async function loadAndDestroy(started: ClusterProcesses, bucket: Bucket) {
  await using cluster = started;
  const client = await cluster.client();
  await Promise.all(
    Object.entries(TOPICS).map(([name, configs]) => cluster.createTopic(name, 1, configs)),
  );
  const write = (topic: string, ...records: [string | null, string | null][]) =>
    client.produce({
      topic,
      partition: 0,
      acks: -1,
      timeoutMs: 30_000,
      records: keyedBatchOf(...records),
    });
  for (let n = 0; n < 60; n += 1)
    await write('table', [`key ${n % 7}`, n % 11 === 0 ? null : `${n}`.padEnd(99)]);
  for (let n = 0; n < EVENTS.batches; n += 1) {
    const value = `${n}`.padEnd(EVENTS.valueBytes, '.');
    await write(
      'events',
      ...Array.from({ length: EVENTS.recordsEach }, (): [null, string] => [null, value]),
    );
  }
  await untilTiered(cluster);
  const contents = await contentsOf(client);
  await using producer = await startOrders(cluster.urls);
  await using _ = await startConsumers(cluster.urls);
  await cluster.until('the group and the queue have stored their progress', async () => {
    const { offsets } = await client.group({ kind: 'fetch-offsets', groupId: 'billing' });
    const { partitions } = await client.share({ kind: 'offsets', groupId: 'mailer' });
    return Math.min(offsets[0]?.offset ?? 0, partitions[0]?.startOffset ?? 0) >= OFFSET_MIN;
  });
  const archived = await read(client, 'orders');
  // A restore leaves out the transactions that are later than its catalog. So first wait for a
  // catalog that includes the offsets and orders above, and then for the records to be uploaded.
  const loadedAtMs = Date.now();
  await cluster.until(
    'there is a new catalog',
    async () => (await check(bucket)).timeMs > loadedAtMs + 1000,
  );
  const endOf = async (topic: string) =>
    [
      topic,
      (await client.listOffsets({ topic, partition: 0, at: { kind: 'latest' } })).offset!,
    ] as const;
  const wanted = await Promise.all(Object.keys(TOPICS).map(endOf));
  await cluster.until('the archive has caught up', async () => {
    const { ends } = await check(bucket);
    return wanted.every(([topic, end]) => ends.get(topic)! >= end);
  });
  await cluster.kill9All();
  const orders = { archived, committed: producer.committed };
  return { contents, orders, clusterId: cluster.clusterId };
}

async function check({ options }: Bucket) {
  const { code, stdout, stderr } = await flotilla([
    'archive',
    'check',
    ...options,
    '--format',
    'json',
  ]);
  assert.equal(code, 0, stderr);
  const rows = JSON.parse(stdout.toString()) as { topic: string; endOffset: number }[];
  const ends = new Map(rows.map(({ topic, endOffset }) => [topic, endOffset]));
  return { ends, timeMs: Date.parse(/from (\S+)\./.exec(stderr)![1]!) };
}

function untilTiered(cluster: ClusterProcesses): Promise<boolean> {
  return cluster.until('nine tenths of the events are only in the archive', async () => {
    const { replicas } = await cluster.ask((client) =>
      client.describePartition({ topic: 'events', partition: 0 }),
    );
    return replicas.every((one) => one.isReachable && one.logStartOffset >= 0.9 * EVENT_COUNT);
  });
}

async function contentsOf(client: FlotillaConnection) {
  const table = new Map((await read(client, 'table')).map((row) => [row[1], row]));
  return { events: await read(client, 'events'), table };
}

async function read(client: FlotillaConnection, topic: string) {
  const text = (bytes: Uint8Array | null) => bytes && new TextDecoder().decode(bytes);
  const rows: [number, string | null, string | null][] = [];
  const latest = { topic, partition: 0, at: { kind: 'latest' }, readCommitted: true } as const;
  const end = (await client.listOffsets(latest)).offset!;
  for (let offset = 0; offset < end;) {
    const limits = { bytesMin: 1, bytesMax: 1 << 20, waitMsMax: 10_000 };
    const { batches } = await client.fetch({
      topic,
      partition: 0,
      offset,
      ...limits,
    });
    for (const batch of batches) {
      for (const record of iterateRecords(batch))
        rows.push([record.offset, text(record.key), text(record.value)]);
      offset = endOffsetOf(batch);
    }
  }
  return rows;
}
