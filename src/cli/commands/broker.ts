import type { Command } from 'commander';
import { existsSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { NODE_ID_MAX } from '../../model/ids.ts';
import {
  parseId,
  parseInteger,
  parseAddresses,
  parseVoters,
  type VoterArgument,
} from '../option-value-parsers.ts';
import { EXCLUDED, READY, sendToParent } from '../broker/parent-ipc-messages.ts';
import { parseUrls } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { formatBroker } from '../broker/format-data-directory.ts';
import { formatOnce, type FormatOnceOptions, withEnvironment } from '../broker/format-once.ts';
import { fromBackup } from '../broker/from-backup.ts';
import { interruption } from '../shutdown-signals.ts';
import { addLocalOptions, localDirectory, type LocalOptions } from '../local-brokers/options.ts';
import { newId } from '../generate-kafka-uuid.ts';
import { relocate } from '../broker/relocate.ts';
import { readBrokerConfig } from '../broker/read-broker-config.ts';
import { withStopFile } from '../broker/stop-file.ts';
import { registerDiscard } from './broker-discard.ts';
import { registerMembers } from './broker-members.ts';
import { addFormatOption, printResult, type FormatOption } from '../output-options.ts';
import { endAtOnce } from '../broker/end-at-once.ts';

export function registerBroker(program: Command): void {
  const broker = program
    .command('broker')
    .description('format and run a broker, and change which brokers belong to the cluster');
  const command = broker
    .command('new-id')
    .description('print an id for a cluster or for a data directory');
  addFormatOption(command).action(async (options: FormatOption) => {
    const id = newId();
    await printResult(options, { id }, id);
  });
  registerFormat(broker);
  registerFromBackup(broker);
  registerRelocate(broker);
  registerCheckConfig(broker);
  registerStart(broker);
  registerStop(broker);
  registerJoin(broker);
  registerMembers(broker);
  registerDiscard(broker);
}

interface FormatCommandOptions extends FormatOption {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly voters: readonly VoterArgument[];
  readonly data: string;
}

function registerFormat(broker: Command): void {
  const command = broker
    .command('format')
    .description('format the data directory of a new broker')
    .requiredOption(
      '--cluster-id <id>',
      'id of the cluster, the same on all brokers; create it with "broker new-id"',
      parseId,
    )
    .requiredOption('--node-id <n>', 'node id of this broker', parseInteger(0, NODE_ID_MAX))
    .requiredOption(
      '--voters <list>',
      'all brokers, the same list on each: 1@host:peer-port,2@..., or with directory ids: 1@host:peer-port:directory-id,2@...',
      parseVoters,
    )
    .requiredOption('--data <directory>', 'a new or empty directory');
  addFormatOption(command).action(async (options: FormatCommandOptions) => {
    const directory = resolve(options.data);
    await formatBroker(directory, options);
    const { nodeId, clusterId } = options;
    await printResult(
      options,
      { nodeId, clusterId, directory },
      `Formatted ${directory} for broker ${nodeId} of cluster ${clusterId}.`,
    );
  });
}

function registerFromBackup(broker: Command): void {
  const command = broker
    .command('from-backup')
    .description(
      'confirm that the directories of all brokers come from one backup; run it for every broker before you start any',
    )
    .requiredOption('--data <directory>', 'data directory of a stopped broker');
  addFormatOption(command).action(async (options: FormatOption & { readonly data: string }) => {
    const directory = resolve(options.data);
    const { nodeId } = await fromBackup(directory);
    await printResult(
      options,
      { nodeId, directory },
      `Broker ${nodeId} will continue from the backup in ${directory}. Run this for all other brokers too, then start them.`,
    );
  });
}

function registerRelocate(broker: Command): void {
  type Options = FormatOption & {
    readonly data: string;
    readonly brokers: readonly VoterArgument[];
  };
  const command = broker
    .command('relocate')
    .description(
      'tell a stopped broker the new addresses of its cluster; needed only if all brokers have moved',
    )
    .requiredOption('--data <directory>', 'data directory of a stopped broker')
    .requiredOption(
      '--brokers <list>',
      'all brokers with their new addresses: 1@host:peer-port,2@...',
      parseAddresses,
    );
  addFormatOption(command).action(async (options: Options) => {
    const { nodeId } = await relocate(resolve(options.data), options.brokers);
    await printResult(
      options,
      { nodeId },
      `Broker ${nodeId} will look for the others at these addresses. Run this for all other brokers too, then start them.`,
    );
  });
}

function registerCheckConfig(broker: Command): void {
  const command = broker
    .command('check-config')
    .description('validate the settings of a broker without starting it')
    .option('--config <file>', 'configuration file; FLOTILLA_CONFIG_ variables override it');
  addFormatOption(command).action(async (options: FormatOption & Pick<StartOptions, 'config'>) => {
    await readBrokerConfig(options);
    await printResult(options, { isValid: true }, 'The settings are valid.');
  });
}

interface StartOptions extends FormatOnceOptions, LocalOptions {
  readonly stopWithStdin?: boolean;
}

const STOP_WITH_STDIN = [
  '--stop-with-stdin',
  'also stop when standard input closes ("flotilla dev" uses this)',
] as const;

function addJsonLogOption(command: Command): Command {
  return addFormatOption(command, 'log JSON lines even in a terminal').hook('preAction', () => {
    // Every logger of the process chooses its format by this flag.
    if (command.opts<FormatOption>().format === 'json') process.stdout.isTTY = false;
  });
}

function registerStart(broker: Command): void {
  const start = broker
    .command('start')
    .description('run a broker until SIGTERM or Ctrl-C')
    .option(
      '--config <file>',
      'configuration file, such as config/broker.yaml; FLOTILLA_CONFIG_ variables override it',
    )
    .option('--data <directory>', 'data directory; overrides data.dir')
    .option(
      '--voters <list>',
      'format the data directory if it is empty, as "broker format" does (env FLOTILLA_VOTERS)',
      parseVoters,
    )
    .option(
      '--cluster-id <id>',
      'with seeds: never found a cluster, and join only this one. With --voters: the same new id on all brokers, from "broker new-id" (env FLOTILLA_CLUSTER_ID)',
      parseId,
    )
    .option(...STOP_WITH_STDIN);
  addJsonLogOption(addLocalOptions(start)).action(async (options: StartOptions) => {
    const interrupted = stopOf(options);
    const config = await readBrokerConfig(options);
    // Start watching for the stop file (created by `broker stop`) before formatting the data
    // directory. Formatting can wait indefinitely for the seed brokers, and the operator must be
    // able to stop the broker during that wait.
    const stop = withStopFile(interrupted, config.dataDir);
    const format = (signal: AbortSignal) =>
      formatOnce(config, { ...options, ...withEnvironment(options) }, signal);
    await run(config, options, { stop, format });
  });
}

function registerStop(broker: Command): void {
  const command = broker
    .command('stop')
    .description(
      'stop the broker that uses a data directory on this machine, and wait until it has exited',
    )
    .option('--config <file>', "the broker's configuration file, which names its data directory")
    .option('--data <directory>', "the broker's data directory; overrides data.dir");
  addFormatOption(command).action(
    async (options: FormatOption & Pick<StartOptions, 'config' | 'data'>) => {
      const { dataDir } = await readBrokerConfig(options);
      const [{ stopBroker }, { META_PROPERTIES, readMetaProperties }, { NodeDisk }] =
        await Promise.all([
          import('../broker/stop-broker.ts'),
          import('../../storage/meta-properties.ts'),
          import('../../nodejs/node-disk.ts'),
        ]);
      // A broker that is still waiting for its seed brokers to form a cluster has not written its
      // meta properties file yet. Stop it without reading its node id from that file.
      if (!existsSync(resolve(dataDir, META_PROPERTIES)) && (await stopBroker(dataDir))) {
        return printResult(options, { wasRunning: true }, 'The broker has stopped.');
      }
      // Unlike `existsSync`, this does not take a directory of another user for an empty one.
      if (await access(resolve(dataDir, META_PROPERTIES)).catch(({ code }) => code === 'ENOENT')) {
        throw new CliError(
          `${dataDir} is not the data directory of a broker.`,
          'name the directory with --data or --config, as when the broker was started.',
        );
      }
      const { nodeId } = await readMetaProperties(new NodeDisk(), dataDir);
      // With `--brokers N`, stop the supervisor process. If only the broker were stopped, the
      // supervisor would restart it.
      if (await stopBroker(localDirectory(dataDir))) {
        return printResult(
          options,
          { nodeId, wasRunning: true },
          `Broker ${nodeId} and the other local brokers have stopped.`,
        );
      }
      const hasStopped = await stopBroker(dataDir);
      await printResult(
        options,
        { nodeId, wasRunning: hasStopped },
        hasStopped ? `Broker ${nodeId} has stopped.` : `Broker ${nodeId} is not running.`,
      );
    },
  );
}

function registerJoin(broker: Command): void {
  type Options = StartOptions & { readonly join: readonly string[]; readonly nodeId?: number };
  const join = broker
    .command('join')
    .description(
      'add a new broker to a running cluster and run it; use the same command to restart it. If the cluster requires authentication, log in as an administrator with FLOTILLA_CERT and FLOTILLA_KEY, or FLOTILLA_USER and FLOTILLA_PASSWORD',
    )
    .requiredOption(
      '--join <urls>',
      'brokers of the cluster, such as ws://10.0.0.1:8081',
      parseUrls,
    )
    .option('--node-id <n>', 'default: the next free one', parseInteger(0, NODE_ID_MAX))
    .option('--config <file>', 'configuration file, such as config/broker.yaml')
    .option('--data <directory>', 'an empty directory; overrides data.dir')
    .option(...STOP_WITH_STDIN);
  addJsonLogOption(addLocalOptions(join)).action(async (options: Options) => {
    const stop = stopOf(options);
    const config = await readBrokerConfig(options);
    const { joinCluster } = await import('../broker/join-cluster.ts');
    const format = async (): Promise<boolean> => {
      await joinCluster(config, { urls: options.join, nodeId: options.nodeId });
      return true;
    };
    await run(config, options, { stop: withStopFile(stop, config.dataDir), format });
  });
}

interface Launch {
  readonly stop: AbortSignal;
  /** Formats the first broker's directory if necessary. Resolves with false if `stop` aborts first. */
  readonly format: (stop: AbortSignal) => Promise<boolean>;
}

/** Runs a single broker, the supervisor of several, or one of the supervisor's children. */
async function run(
  config: BrokerConfig,
  options: LocalOptions,
  { stop: signal, format }: Launch,
): Promise<void> {
  const { brokers = 1, localBroker } = options;
  if (localBroker === undefined) {
    const { rejectStrandedBrokers, lacksFirstBroker } =
      await import('../local-brokers/data-directories.ts');
    await rejectStrandedBrokers(config.dataDir, brokers);
    // The other local brokers may be all that is left of the cluster, so they must start first.
    const joinsLater = await lacksFirstBroker(config.dataDir);
    if (!joinsLater && !(await format(signal))) return;
    if (brokers === 1) return serve(config, signal);
    const { supervise } = await import('../local-brokers/supervisor.ts');
    const stop = withStopFile(signal, localDirectory(config.dataDir));
    return supervise(config, options, stop, joinsLater ? format : undefined);
  }
  // `config` describes the first broker, which formats the directories of the additional ones.
  if (localBroker === 1 && !(await format(signal))) return;
  const { readLocalConfigs } = await import('../local-brokers/supervisor.ts');
  const configs = await readLocalConfigs(config, options);
  const own = configs[localBroker - 1];
  if (own === undefined) throw new CliError(`There is no local broker ${localBroker}.`);
  await serve(
    own,
    withStopFile(signal, own.dataDir),
    localBroker === 1 ? configs : undefined,
    brokers,
  );
}

/**
 * Runs V8's minor garbage collections (scavenges) on one thread. Few objects survive them, so
 * waking helper threads costs more than it saves.
 */
const ONE_COLLECTOR = '--no-parallel-scavenge';

/**
 * Runs one broker until it is stopped or the cluster excludes it.
 *
 * If this machine runs several brokers, the first one registers the others with the cluster.
 * `toEnroll` is passed only to that broker, and holds the configs of all the brokers on the
 * machine.
 */
async function serve(
  config: BrokerConfig,
  stop: AbortSignal,
  toEnroll?: readonly BrokerConfig[],
  localBrokers = 1,
): Promise<void> {
  (await import('../../nodejs/heap-growth.ts')).limitHeapGrowth(config.shares.heap);
  setFlagsFromString(ONE_COLLECTOR);
  // Limit V8's young generation before the broker's modules are loaded, because loading them would
  // make it grow.
  (await import('../../nodejs/young-generation-size.ts')).limitYoungSpace();
  const { startBroker } = await import('../../server/start-broker.ts');
  const { returnMemoryWhenIdle } = await import('../../nodejs/idle-gc.ts');
  const { startMinorGc } = await import('../../nodejs/minor-gc-trigger.ts');
  const running = await startBroker(config, endAtOnce, localBrokers);
  returnMemoryWhenIdle();
  startMinorGc();
  void sendToParent(READY);
  if (toEnroll !== undefined) {
    const { enroll } = await import('../local-brokers/enrollment.ts');
    const { broker, logger, registrations } = running;
    const joined = (position: number) => void sendToParent({ joined: position });
    void enroll(toEnroll, { broker, logger, registrations, joined, signal: stop });
  }
  const stopped = new Promise<undefined>((done) => {
    if (stop.aborted) done(undefined);
    stop.addEventListener('abort', () => done(undefined), { once: true });
  });
  const exclusion = await Promise.race([stopped, running.excluded]);
  await running.stop();
  if (exclusion === undefined) return;
  await sendToParent(EXCLUDED);
  throw exclusion;
}

function stopOf({ stopWithStdin }: Pick<StartOptions, 'stopWithStdin'>): AbortSignal {
  const interrupted = interruption();
  return stopWithStdin === true ? whenStdinCloses(interrupted) : interrupted;
}

/**
 * Returns a signal that also aborts when standard input closes. That pipe closes whenever the
 * parent process exits, even if the parent is killed.
 */
function whenStdinCloses(interrupted: AbortSignal): AbortSignal {
  const closed = new AbortController();
  process.stdin.on('close', () => closed.abort());
  process.stdin.on('end', () => closed.abort());
  process.stdin.on('error', () => closed.abort());
  process.stdin.resume();
  return AbortSignal.any([interrupted, closed.signal]);
}
