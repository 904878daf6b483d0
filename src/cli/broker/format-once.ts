/**
 * Automatic formatting for unattended brokers, such as those in containers. The first start formats
 * the empty data directory, and later starts leave it unchanged.
 */
import { InvalidArgumentError } from 'commander';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { uuid } from '../../model/ids.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import { parseId, parseVoters, type VoterArgument } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import { formatBroker, inDataDirectory } from './format-data-directory.ts';
import { newId } from '../generate-kafka-uuid.ts';
import { printNotice } from '../output/stdout.ts';
import type { LocalOptions } from '../local-brokers/options.ts';

export interface FormatOnceOptions {
  /**
   * The initial voters of a new cluster. Ignored if the `seeds` setting is set. If neither is set,
   * an unformatted data directory is left unformatted.
   */
  readonly voters?: readonly VoterArgument[];
  /**
   * The cluster id. It can be omitted for a single-broker cluster, which then generates its own id.
   */
  readonly clusterId?: string;
}

/** Command-line options override environment variables. An empty variable is treated as unset. */
export function withEnvironment({ voters, clusterId }: FormatOnceOptions): FormatOnceOptions {
  const [inVoters, inClusterId] = [
    variable('FLOTILLA_VOTERS', parseVoters),
    variable('FLOTILLA_CLUSTER_ID', parseId),
  ];
  return {
    ...(voters || inVoters ? { voters: voters ?? inVoters! } : {}),
    ...(clusterId || inClusterId ? { clusterId: clusterId ?? inClusterId! } : {}),
  };
}

/**
 * Formats the data directory if it is not formatted yet and seeds or voters are configured.
 * Resolves with false if `stop` is aborted while the broker is waiting for other brokers.
 */
export async function formatOnce(
  config: BrokerConfig,
  options: FormatOnceOptions & LocalOptions,
  stop: AbortSignal,
): Promise<boolean> {
  const { voters, clusterId } = options;
  const directory = resolve(config.dataDir);
  const { META_PROPERTIES, readMetaProperties } = await import('../../storage/meta-properties.ts');
  if (!existsSync(join(directory, META_PROPERTIES))) {
    const absolute = await withLocalSeeds({ ...config, dataDir: directory }, options);
    if (config.seeds.length > 0)
      return report(directory, await withSeeds(absolute, clusterId, stop));
    if (voters === undefined) return true;
    return report(directory, await withVoters(absolute, { voters, clusterId }, stop));
  }
  if (clusterId === undefined) return true;
  const { NodeDisk } = await import('../../nodejs/node-disk.ts');
  const meta = await readMetaProperties(new NodeDisk(), directory);
  if (meta.clusterId === clusterId) return true;
  throw new CliError(
    `${directory} belongs to cluster ${meta.clusterId}, not to ${clusterId}.`,
    'correct the cluster id (--cluster-id or FLOTILLA_CLUSTER_ID), or give this broker its own directory.',
  );
}

/** The other local brokers can admit the first one, even if its only seed is itself. */
async function withLocalSeeds(config: BrokerConfig, options: LocalOptions): Promise<BrokerConfig> {
  const { lacksFirstBroker } = await import('../local-brokers/data-directories.ts');
  if (!(await lacksFirstBroker(config.dataDir))) return config;
  if (config.seeds.length === 0) {
    throw new CliError(
      `${config.dataDir} is not formatted, but the other local brokers belong to a cluster.`,
      'use "npx flotilla broker join --join URL" in place of "broker start". The URL may be that of another local broker.',
    );
  }
  const { localSeeds } = await import('../local-brokers/supervisor.ts');
  const seeds = new Set([...config.seeds, ...(await localSeeds(config, options))]);
  return { ...config, seeds: [...seeds] };
}

function report(directory: string, meta: MetaProperties | undefined): boolean {
  if (meta === undefined) return false;
  printNotice(`Formatted ${directory} for broker ${meta.nodeId} of cluster ${meta.clusterId}.`);
  return true;
}

async function withSeeds(
  config: BrokerConfig,
  clusterId: string | undefined,
  stop: AbortSignal,
): Promise<MetaProperties | undefined> {
  if (config.nodeId !== undefined) {
    throw new CliError(
      `${config.dataDir} is empty and seeds is set, so the cluster assigns this broker's id.`,
      `if broker ${config.nodeId} has run here before, mount its volume, or correct --data or data.dir. Only for a new broker, remove node.id (${config.origins['node.id']}).`,
    );
  }
  const { whileEmpty } = await import('./startup-probes.ts');
  const { formatFromSeeds } = await import('../../broker/cluster-formation/format-from-seeds.ts');
  const { localClusterId } = await import('../local-brokers/data-directories.ts');
  const { findDataPlace } = await import('../../nodejs/find-data-place.ts');
  // Never found a second cluster next to local brokers that still belong to the first.
  const wanted = clusterId === undefined ? await localClusterId(config.dataDir) : uuid(clusterId);
  return inDataDirectory(config.dataDir, { locks: true }, (disk) =>
    whileEmpty(config, stop, (modules) =>
      formatFromSeeds(config, wanted, { ...modules, disk, place: findDataPlace(config.dataDir) }),
    ),
  );
}

async function withVoters(
  config: BrokerConfig,
  { voters, clusterId }: { voters: readonly VoterArgument[]; clusterId: string | undefined },
  stop: AbortSignal,
): Promise<MetaProperties | undefined> {
  const { dataDir: directory, nodeId: configured } = config;
  const isAlone = voters.length === 1;
  const nodeId = configured ?? (isAlone ? voters[0]!.nodeId : undefined);
  if (nodeId === undefined) {
    throw new CliError(
      `${directory} is not formatted, and node.id is not set, so this broker cannot tell which voter it is.`,
      'set node.id (FLOTILLA_CONFIG_NODE_ID).',
    );
  }
  const id = clusterId ?? (isAlone ? newId() : undefined);
  if (id === undefined) {
    throw new CliError(
      `${directory} is not formatted, and no cluster id is given.`,
      'create one with "npx flotilla broker new-id", and give the same id to every broker (--cluster-id or FLOTILLA_CLUSTER_ID).',
    );
  }
  const mayFormat = async (meta: MetaProperties): Promise<boolean> => {
    if (isAlone) return true;
    const { whileEmpty } = await import('./startup-probes.ts');
    const { checkVoters } = await import('../../broker/cluster-formation/voter-check.ts');
    return whileEmpty(config, stop, (modules) => checkVoters(config, meta, modules));
  };
  // Lock the directory, because two containers may start with the same new volume.
  return formatBroker(directory, { clusterId: id, nodeId, voters, locks: true, mayFormat });
}

function variable<T>(name: string, parse: (text: string) => T): T | undefined {
  const text = process.env[name];
  if (text === undefined || text === '') return undefined;
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw new CliError(`${name} is "${text}". ${error.message}`);
  }
}
