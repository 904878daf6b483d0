/**
 * Goal: with every feature in use, authentication and the default size limits, each kind of loss can
 * be recovered with the CLI. Method: real brokers lose one disk, then two, then all, and topics are
 * trimmed by mistake. After each step, the cluster is compared with a model.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { listLoads } from '../../../src/broker/admin-operation-registry.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import type { Results } from '../interop/results.ts';
import {
  burst,
  compare,
  compareRestored,
  Model,
  setUp,
  type Workload,
} from '../../support/recovery-workload.ts';
import { BulkLog } from './bulk-log.ts';
import type { Bucket } from './drill.ts';
import { SecureCluster } from './secure-cluster.ts';

const INTERVAL_MS = 3000;
const SETTINGS = {
  'remote.upload.interval.ms': INTERVAL_MS,
  'log.retention.ms': -1,
  'log.retention.check.interval.ms': 1000,
  'log.cleaner.backoff.ms': 1000,
};

interface Drill extends Workload {
  readonly cluster: SecureCluster;
  readonly bucket: Bucket;
  readonly bytes: number;
  readonly logs: readonly [plain: BulkLog, tiered: BulkLog];
}

const STEPS: Readonly<Record<string, (drill: Drill) => Promise<string | void>>> = {
  'every feature is in use': load,
  'one disk is lost': loseOneDisk,
  'two disks are lost': loseTwoDisks,
  'all disks are lost': loseAllDisks,
  'a trim is undone': undoTrims,
};

export async function runRecoveryDrill(
  bucket: Bucket,
  bytes: number,
  results: Results,
): Promise<void> {
  await using cluster = await SecureCluster.create({ ...SETTINGS, ...bucket.settings });
  const { application: client, stream } = cluster;
  const logs = [new BulkLog(client, 'files'), new BulkLog(client, 'events')] as const;
  const workload = { client, stream, model: new Model(), random: new SimRandom(1, 'drill') };
  const drill = { ...workload, cluster, bucket, bytes, logs };
  for (const [name, step] of Object.entries(STEPS)) {
    if (!(await results.try(name, () => step(drill)))) return;
  }
}

async function load(drill: Drill): Promise<string> {
  const { cluster, client, bytes, logs, model, random } = drill;
  await cluster.wipe(1, 2, 3);
  await cluster.untilHealthy();
  await cluster.addApplication();
  await setUp(drill);
  const localBytes = `${Math.max(Math.floor(bytes / 50), 2 ** 21)}`;
  await client.create('files');
  await client.create('events', {
    'remote.storage.enable': 'true',
    'local.retention.bytes': localBytes,
    'segment.bytes': localBytes,
  });
  await burst(drill, async () => {
    await Promise.all(logs.map((log) => log.write(bytes / logs.length, random)));
    await cluster.processes.until('only the archive has the first events', async () => {
      const { replicas } = await cluster.admin.use((one) =>
        one.describePartition({ topic: 'events', partition: 0 }),
      );
      return replicas.every((one) => one.isReachable && one.logStartOffset > 0);
    });
  });
  await compareAll(drill);
  const sizes = logs.flatMap(({ batchSizes }) => batchSizes).toSorted((a, b) => a - b);
  const total = sizes.reduce((sum, size) => sum + size);
  return `${total} bytes in ${sizes.length} batches of ${sizes[0]} to ${sizes.at(-1)} bytes; transfers: ${model.transfers.join(', ')}`;
}

async function loseOneDisk(drill: Drill): Promise<void> {
  await burst(drill, async () => {
    await sleep(500);
    await drill.cluster.wipe(1);
    await drill.cluster.untilHealthy();
  });
  await compareAll(drill);
}

async function loseTwoDisks(drill: Drill): Promise<string> {
  const { cluster } = drill;
  // The survivor has to be in sync, or the model would not be exact.
  await untilArchived(drill);
  await cluster.wipe(1, 2);
  const output = await cluster.run('cluster recover --yes');
  await compare(drill);
  await burst(drill, () => cluster.untilHealthy());
  await compareAll(drill);
  return /Recovered \d+ partitions/.exec(output)![0];
}

async function loseAllDisks(drill: Drill): Promise<string> {
  const { cluster, bucket, logs, model } = drill;
  await untilArchived(drill);
  const archived = structuredClone(model);
  const workload = burst(drill, async () => {
    await sleep(2.5 * INTERVAL_MS);
    await cluster.processes.kill9All();
  });
  // Its last requests fail. They must not reach the new cluster.
  await workload.catch((error: unknown) => {
    if (cluster.processes.urls.length > 0) throw error;
  });
  await cluster.wipe(1, 2, 3);
  await cluster.untilHealthy();
  const output = await cluster.run('restore', bucket.options);
  assert.doesNotMatch(output, /may be (partial|missing)/);
  // The application logs in with its restored password and ACLs.
  await compareRestored(drill, archived);
  await Promise.all(logs.map((log) => log.compare()));
  return output.slice(output.search(/Restored \d+ topics/)).trim();
}

async function undoTrims(drill: Drill): Promise<void> {
  const { cluster, logs } = drill;
  const source = await untilArchived(drill);
  for (const log of logs) {
    const start = Math.floor(0.9 * log.end);
    const advice = await cluster.run(`topic trim ${log.topic} --before ${start} --yes`);
    await cluster.processes.until('the trim has reached the archive', async () => {
      const plan = await cluster.run(`restore --topic ${log.topic} --as copy --dry-run`, source);
      return new RegExp(`^copy +0 +${start} `, 'm').test(plan);
    });
    await cluster.run(/restore --from .*/.exec(advice)![0], source);
    await Promise.all([log.compare(start), log.compare(0, `${log.topic}-before`)]);
  }
  await cluster.untilHealthy();
}

async function compareAll(drill: Drill): Promise<void> {
  await Promise.all([compare(drill), ...drill.logs.map((log) => log.compare())]);
}

/** Waits for a new catalog and all records. Returns the options that select this cluster's archive. */
async function untilArchived({ cluster, bucket }: Drill): Promise<string[]> {
  const sinceMs = Date.now() + INTERVAL_MS;
  await cluster.processes.until('everything is archived', async () => {
    const askedMs = Date.now();
    const loads = await cluster.admin.use((one) => one.ask(listLoads, {}));
    const statuses = loads.map((one) => ('own' in one ? one.own.archive : undefined));
    const hasCatalog = statuses.some((one) => askedMs - (one?.catalogAgeMs ?? Infinity) > sinceMs);
    return hasCatalog && statuses.every((one) => one?.lagMs === 0);
  });
  const { clusterId } = await cluster.admin.use((one) => one.describeCluster());
  return [...bucket.options, `--cluster-id=${clusterId}`];
}
