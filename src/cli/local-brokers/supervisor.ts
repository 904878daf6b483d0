/**
 * The parent process of `broker start --brokers N`. It runs no broker itself. Brokers that are
 * already cluster members are started immediately, because the metadata quorum may need them. New
 * brokers are started once the first broker has registered them (enrollment.ts).
 */
import { once } from 'node:events';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { addressesOf, voterHostOf } from '../../cluster/advertised-addresses.ts';
import { showSeed } from '../../config/parse-seed-addresses.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import { createLogger } from '../../nodejs/logger.ts';
import { DiskFault, type DiskLock } from '../../platform/disk.ts';
import { readMetaProperties } from '../../storage/meta-properties.ts';
import { CliError } from '../cli-error.ts';
import { assertPortsFree } from '../assert-ports-free.ts';
import { boundAddresses, localConfigs } from './derive-broker-configs.ts';
import { defaultRack, hasJoined, isFormatted, markBalancePending } from './data-directories.ts';
import { localDirectory, PORT_STEP, startArguments, type LocalOptions } from './options.ts';
import { SupervisedBroker } from './supervised-broker.ts';

const START_POLL_MS = 100;

export async function readLocalConfigs(
  first: BrokerConfig,
  { brokers = 1, portStep = PORT_STEP }: LocalOptions,
): Promise<BrokerConfig[]> {
  const rack = first.brokerRack ?? (await defaultRack(first.dataDir));
  return localConfigs(first, { brokers, portStep, rack });
}

/** The peer addresses of the additional brokers that belong to a cluster, in the form of seeds. */
export async function localSeeds(first: BrokerConfig, options: LocalOptions): Promise<string[]> {
  const seeds: string[] = [];
  for (const config of (await readLocalConfigs(first, options)).slice(1)) {
    if (!(await hasJoined(config.dataDir))) continue;
    const meta = await readMetaProperties(new NodeDisk(), config.dataDir);
    const { host, peerPort } = addressesOf(config, voterHostOf(config, meta));
    seeds.push(showSeed({ host, port: peerPort }));
  }
  return seeds;
}

/** Resolves with false if its signal aborts first. */
type FormatFirst = (stop: AbortSignal) => Promise<boolean>;

/**
 * Resolves when `stop` has aborted and all brokers have exited. Rejects if none of them can run.
 * With `formatFirst`, the first broker has no data, and joins once the others are running.
 */
export async function supervise(
  first: BrokerConfig,
  options: LocalOptions,
  stop: AbortSignal,
  formatFirst?: FormatFirst,
): Promise<void> {
  // Check that the data directory is formatted before creating the `brokers` subdirectory, with
  // which it could no longer found a cluster.
  if (formatFirst === undefined) await readMetaProperties(new NodeDisk(), resolve(first.dataDir));
  const lock = await lockLocalDirectory(first.dataDir);
  try {
    const configs = await readLocalConfigs(first, options);
    for (const { host, port, use } of boundAddresses(configs)) {
      await assertPortsFree(host, [{ port, use, remedy: 'change the ports or --port-step.' }]);
    }
    // Only a machine that is new to the cluster brings a disk for the replicas of other machines.
    if (formatFirst === undefined && !(await hasJoined(first.dataDir)))
      await markBalancePending(first.dataDir, 'cluster');
    if (!stop.aborted) await runBrokers(configs, options, stop, formatFirst);
  } finally {
    await lock.release();
  }
}

/**
 * Locks the `brokers` subdirectory of the data directory. `broker stop` uses the lock file to find
 * the supervisor process.
 */
async function lockLocalDirectory(dataDir: string): Promise<DiskLock> {
  const disk = new NodeDisk();
  const directory = localDirectory(dataDir);
  await disk.makeDirectory(directory);
  await disk.syncDirectory(resolve(dataDir));
  try {
    return await disk.lock(`${directory}/lock`);
  } catch (error) {
    if (!(error instanceof DiskFault) || error.kind !== 'locked') throw error;
    throw new CliError(
      `${dataDir} is in use (${error.message}).`,
      'stop its brokers with: npx flotilla broker stop',
    );
  }
}

async function runBrokers(
  configs: readonly BrokerConfig[],
  options: LocalOptions,
  stop: AbortSignal,
  formatFirst: FormatFirst | undefined,
): Promise<void> {
  const logger = createLogger({ level: configs[0]!.logLevel, pretty: process.stdout.isTTY });
  const mayStart = await Promise.all(
    configs.map(async ({ dataDir }, at) =>
      at === 0 ? formatFirst === undefined : await hasJoined(dataDir),
    ),
  );
  const args = [...startArguments(options), ...(options.format === 'json' ? ['--json'] : [])];
  const failed = new AbortController();
  const brokers: SupervisedBroker[] = configs.map(
    ({ dataDir }, at) =>
      new SupervisedBroker({
        args: [...args, '--local-broker', String(at + 1)],
        logger: logger.child({ localBroker: at + 1, data: dataDir }),
        canRestart: () => at === 0 || isFormatted(dataDir),
        onMessage: (message) => {
          if (typeof message === 'object') brokers[message.joined - 1]?.start();
        },
        onDied: () => {
          if (cannotRun(brokers))
            failed.abort(
              brokers.find((one) => one.lastError !== undefined)?.lastError ?? 'See the log above.',
            );
        },
      }),
  );
  for (const [at, broker] of brokers.entries()) if (mayStart[at]) broker.start();
  const ended = AbortSignal.any([stop, failed.signal]);
  try {
    if (formatFirst !== undefined) {
      // `broker join` gives up on a broker that does not listen yet.
      while (!ended.aborted && brokers.some(isStarting)) await sleep(START_POLL_MS);
      if (!ended.aborted && (await formatFirst(ended))) brokers[0]!.start();
    }
    if (!ended.aborted) await once(ended, 'abort');
  } finally {
    await Promise.all(brokers.map((broker) => broker.stop()));
  }
  if (!stop.aborted) throw new CliError(`No local broker can run: ${failed.signal.reason}`);
}

function isStarting({ state, hasServed, hasFailed }: SupervisedBroker): boolean {
  return state === 'running' && !hasServed && !hasFailed;
}

/**
 * True if every broker that was started has failed without ever serving. The cause is probably a
 * configuration mistake, so the command should fail instead of restarting the brokers forever.
 */
function cannotRun(brokers: readonly SupervisedBroker[]): boolean {
  return brokers.every(
    ({ state, hasFailed, hasServed }) =>
      state === 'new' || state === 'excluded' || (hasFailed && !hasServed),
  );
}
