/**
 * `flotilla dev` lists its brokers in the file `cluster.json` in the data directory. Ids and peer
 * ports never change, because the brokers' directories are formatted with them.
 *
 * `isFormed` is set when all directories have been formatted. From then on, a missing directory is
 * not recreated. Otherwise the broker would return empty under its old identity, and could vote for
 * a leader that lacks acknowledged records.
 */
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '../cli-error.ts';
import { newId } from '../generate-kafka-uuid.ts';

export const DATA_DIRECTORY_DEFAULT = '.flotilla';
export const BROKERS_MAX = 9;
export const HTTP_PORT_DEFAULT = 8081;
/** The default difference between a broker's client port and its peer port. */
export const PEER_PORT_DISTANCE = 1000;
/** The offset from a broker's HTTP port to its Kafka port, so that the default 8081 gives 9092. */
export const KAFKA_PORT_DISTANCE = 1011;

export interface DevBroker {
  readonly nodeId: number;
  readonly directoryId: string;
  readonly peerPort: number;
}

export interface DevCluster {
  readonly formatVersion: 1;
  readonly clusterId: string;
  readonly isFormed: boolean;
  readonly brokers: readonly DevBroker[];
  /** The ports of broker 1 at the last start. Older versions did not store them. */
  readonly httpPort?: number;
  readonly kafkaPort?: number;
}

const FILE = 'cluster.json';

/** Returns undefined if the file does not exist yet. */
export function readCluster(directory: string): DevCluster | undefined {
  const path = join(directory, FILE);
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  const cluster = parseCluster(text);
  if (cluster === undefined) {
    throw new CliError(
      `${path} is damaged or was written by another version of Flotilla.`,
      'choose another directory with --data.',
    );
  }
  return cluster;
}

function parseCluster(text: string): DevCluster | undefined {
  try {
    const value = JSON.parse(text) as DevCluster;
    const isWhole =
      value.formatVersion === 1 &&
      typeof value.clusterId === 'string' &&
      [value.httpPort, value.kafkaPort].every((port) => Number.isInteger(port ?? 0)) &&
      Array.isArray(value.brokers) &&
      value.brokers.every(
        (one) =>
          Number.isInteger(one.nodeId) &&
          Number.isInteger(one.peerPort) &&
          typeof one.directoryId === 'string',
      );
    return isWhole ? value : undefined;
  } catch {
    return undefined;
  }
}

export function makeCluster(brokerCount: number, peerPort: number): DevCluster {
  const brokers = Array.from({ length: brokerCount }, (_, i) => ({
    nodeId: i + 1,
    directoryId: newId(),
    peerPort: peerPort + i,
  }));
  return { formatVersion: 1, clusterId: newId(), isFormed: false, brokers };
}

/** Writes the file atomically, even across a power loss. */
export function writeCluster(directory: string, cluster: DevCluster): void {
  const path = join(directory, FILE);
  const temporary = `${path}.new`;
  const file = openSync(temporary, 'w');
  try {
    writeFileSync(file, `${JSON.stringify(cluster, null, 2)}\n`);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(temporary, path);
}
