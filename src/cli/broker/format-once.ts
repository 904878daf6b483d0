/**
 * Automatic formatting for unattended brokers, such as those in containers. The first start formats
 * the empty data directory, and later starts leave it unchanged.
 */
import { InvalidArgumentError } from 'commander';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BrokerConfig } from '../../config/values.ts';
import { parseId, parseVoters, type VoterArgument } from '../arguments.ts';
import { CliError } from '../cli-error.ts';
import { formatBroker } from './format-broker.ts';
import { newId } from '../new-id.ts';
import { tell } from '../output/stdout.ts';

export interface FormatOnceOptions {
  /** If unset, an unformatted directory is left alone. */
  readonly voters?: readonly VoterArgument[];
  /** Optional for a single-broker cluster, which generates its own id. */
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

export async function formatOnce(
  config: BrokerConfig,
  { voters, clusterId }: FormatOnceOptions,
): Promise<void> {
  const directory = resolve(config.dataDir);
  const { META_PROPERTIES, readMetaProperties } = await import('../../storage/meta-properties.ts');
  if (!existsSync(join(directory, META_PROPERTIES))) {
    if (voters !== undefined) await format(directory, config, { voters, clusterId });
    return;
  }
  if (clusterId === undefined) return;
  const { NodeDisk } = await import('../../nodejs/disk.ts');
  const meta = await readMetaProperties(new NodeDisk(), directory);
  if (meta.clusterId === clusterId) return;
  throw new CliError(
    `${directory} belongs to cluster ${meta.clusterId}, not to ${clusterId}.`,
    'correct the cluster id (--cluster-id or FLOTILLA_CLUSTER_ID), or give this broker its own directory.',
  );
}

async function format(
  directory: string,
  { nodeId: configured }: BrokerConfig,
  { voters, clusterId }: { voters: readonly VoterArgument[]; clusterId: string | undefined },
): Promise<void> {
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
  // Two containers may start with the same new volume.
  await formatBroker(directory, { clusterId: id, nodeId, voters, locks: true });
  tell(`Formatted ${directory} for broker ${nodeId} of cluster ${id}.`);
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
