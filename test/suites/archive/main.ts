/**
 * `npm run suite -- archive` runs the object store contract tests against a real S3 server (MinIO, or SeaweedFS with
 * `--store seaweedfs`), and then tests restoring a cluster from its archive. If the server is not installed, the contract
 * tests are skipped and the archive is kept in a local directory. `--drill 2000` runs only the
 * recovery drill, with 2 GB, and `--undo` only the undo of a topic's deletion.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { installNatives } from '../../../src/nodejs/natives.ts';
import { openObjectStore } from '../../../src/nodejs/object-stores/store-factory.ts';
import { OBJECT_STORE_CASES } from '../../contract/object-store.cases.ts';
import { Results } from '../interop/results.ts';
import { runArchiveScenario } from '../../support/archive-scenario.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commandLine } from '../../support/command-line.ts';
import { runDeletionScenario } from '../../support/deletion-scenario.ts';
import {
  INSTALL_MINIO,
  SECRET_KEY,
  startMinio,
  type S3Server,
  INSTALL_SEAWEEDFS,
  startSeaweedFs,
} from '../../support/s3-servers.ts';
import { runInterruptedRecovery } from '../../support/interrupted-recovery-scenario.ts';
import { runRecoveryScenario } from '../../support/recovery-scenario.ts';
import { runDeletionDrill } from './deletion-drill.ts';
import { runDrill, type Bucket } from './drill.ts';
import { runRecoveryDrill } from './recovery-drill.ts';
import { runWrongGuessScenario } from '../../support/wrong-guess-scenario.ts';
import { probeStore } from '../../../src/features/archive/format/store-check.ts';

const { values } = commandLine({
  usage:
    'npm run suite -- archive [--only CLIENT,...] [--store minio|seaweedfs] | --undo | --drill MEGABYTES | --seeds FIRST..LAST | --recovery FIRST..LAST | --wrong-guesses FIRST..LAST | --interruptions FIRST..LAST | --deletions FIRST..LAST',
  takesNames: false,
  options: {
    drill: { type: 'string' },
    only: { type: 'string' },
    store: { type: 'string' },
    seeds: { type: 'string' },
    recovery: { type: 'string' },
    'wrong-guesses': { type: 'string' },
    interruptions: { type: 'string' },
    deletions: { type: 'string' },
    undo: { type: 'boolean' },
  },
});
const drillBytes = 1e6 * Number(values.drill ?? 40);
assert.ok(drillBytes >= 1e7, '--drill takes a number of megabytes, at least 10.');
const STORES = {
  minio: { name: 'MinIO', start: startMinio, install: INSTALL_MINIO },
  seaweedfs: { name: 'SeaweedFS', start: startSeaweedFs, install: INSTALL_SEAWEEDFS },
};
const store = STORES[(values.store ?? 'minio') as keyof typeof STORES];
assert.ok(store, '--store takes minio or seaweedfs.');
const results = new Results((line) => console.log(line));

async function simulate(
  range: string,
  scenario: (seed: number) => Promise<string | void>,
): Promise<void> {
  const [first = 1, last = first] = range.split('..').map(Number);
  for (let seed = first; seed <= last; seed += 1) {
    await results.try(`seed ${seed}`, () => scenario(seed));
  }
}

async function checkContract(server: S3Server): Promise<void> {
  const open = () => openObjectStore({ ...server, url: `${server.url}/contract` }, {});
  for (const [name, run] of Object.entries(OBJECT_STORE_CASES)) {
    await results.try(`${store.name} ${name}`, () => run(open, 1005));
  }
  await results.try(`${store.name} passes the startup check`, () =>
    probeStore(open(), 'cluster', 1),
  );
}

async function checkStartup(server: S3Server, directory: string): Promise<void> {
  const wrongKeys = join(directory, 'wrong-credentials');
  writeFileSync(wrongKeys, `aws_access_key_id = test\naws_secret_access_key = ${SECRET_KEY}-old\n`);
  const mistakes = {
    'a wrong bucket': { 'remote.storage.url': 's3://no-such-bucket' },
    'a wrong secret key': { 'remote.storage.credentials.location': wrongKeys },
  };
  for (const [name, mistake] of Object.entries(mistakes)) {
    await results.try(`${name} stops the first start`, async () => {
      const settings = { ...bucketOf(server, directory).settings, ...mistake };
      await using cluster = await ClusterProcesses.format({ brokers: 1, settings });
      cluster.startBroker(1);
      await cluster.until('the broker has exited', async () => !cluster.isRunning(1));
      assert.match(cluster.logOf(1), /The archive at \S+ cannot be used/);
      assert.ok(!cluster.logOf(1).includes(SECRET_KEY));
      return cluster.logOf(1).trim().split('\n').at(-1);
    });
  }
}

function bucketOf(server: S3Server | undefined, directory: string, name = 'drill'): Bucket {
  const url =
    server === undefined ? pathToFileURL(join(directory, name)).href : `${server.url}/${name}`;
  if (server === undefined)
    return { settings: { 'remote.storage.url': url }, options: ['--from', url] };
  const { endpoint, credentialsFile } = server;
  return {
    settings: {
      'remote.storage.url': url,
      'remote.storage.endpoint': endpoint,
      'remote.storage.credentials.location': credentialsFile,
    },
    options: ['--from', url, '--endpoint', endpoint, '--credentials-file', credentialsFile],
  };
}

async function drill(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-archive-'));
  try {
    await using server = await store.start(directory);
    if (server === undefined) results.skip(`${store.name}: not on this machine (${store.install})`);
    else if (values.drill === undefined && values.undo !== true) {
      await checkContract(server);
      await checkStartup(server, directory);
    }
    if (values.drill === undefined)
      await runDeletionDrill(bucketOf(server, directory, 'deletion'), results);
    if (values.undo === true) return;
    const clients = (values.only ?? 'flotilla,kafkajs,confluent,java').split(',');
    if (values.drill === undefined) await runDrill(bucketOf(server, directory), clients, results);
    await runRecoveryDrill(bucketOf(server, directory, 'recovery'), drillBytes, results);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

installNatives();
if (values.seeds !== undefined) await simulate(values.seeds, runArchiveScenario);
if (values.recovery !== undefined) await simulate(values.recovery, runRecoveryScenario);
const guesses = values['wrong-guesses'];
if (guesses !== undefined) await simulate(guesses, runWrongGuessScenario);
const { interruptions, deletions } = values;
if (deletions !== undefined) await simulate(deletions, runDeletionScenario);
if (interruptions !== undefined) await simulate(interruptions, runInterruptedRecovery);
if ((values.seeds ?? values.recovery ?? guesses ?? interruptions ?? deletions) === undefined)
  await drill();
for (const line of results.summary()) console.log(line);
process.exit(results.hasFailed ? 1 : 0);
