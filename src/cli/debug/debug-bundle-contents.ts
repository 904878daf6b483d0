/** Lists the files in a debug archive. Each file is read just before it is written. */
import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import type { BrokerApi, ClusterDescription } from '../../api/broker-api.ts';
import { listBrokers } from '../../broker/admin-operations/list-brokers.ts';
import { listMoves } from '../../broker/admin-operations/list-partition-reassignments.ts';
import { partitionHistory } from '../../broker/admin-operations/partition-history.ts';
import { describeSelf } from '../../broker/admin-operations/describe-local-broker.ts';
import { brokerUrl } from '../../client/connection/broker-url.ts';
import { METADATA_TOPIC } from '../../model/topic-partition.ts';
import { packageVersion } from '../../nodejs/package-version.ts';
import type { ClusterClient } from '../connect/cluster-client.ts';
import type { ConnectionFactory } from '../connect/connection-factory.ts';
import { renderJson } from '../output/table.ts';
import { isSecretName } from './redactor.ts';

export interface BundledFile {
  readonly name: string;
  /** A human-readable description. */
  readonly about: string;
  readonly isLog?: boolean;
  readonly read: () => Promise<string>;
}

export interface BundleSources {
  readonly client: ClusterClient;
  readonly connector: ConnectionFactory;
  readonly scheme: 'ws' | 'wss';
  /** The description of the cluster, or undefined if no broker responded. */
  readonly cluster: ClusterDescription | undefined;
  readonly logs: readonly string[];
}

const LOG_BYTES = 2 * 1024 * 1024;
const BROKERS_MAX = 50;
const HISTORIES_MAX = 20;
/**
 * The line prefixes that select all of a broker's metrics. `# ` selects the comment lines of the
 * Prometheus text format.
 */
const METRICS = ['flotilla_', 'process_', 'nodejs_', '# '];

export function contentsOf(sources: BundleSources): BundledFile[] {
  const { client, cluster, logs } = sources;
  const ask = (read: (broker: BrokerApi) => Promise<unknown>) => async () =>
    renderJson(await client.use(read));
  const here = { flotilla: packageVersion(), node: process.version, platform: process.platform };
  const brokers = cluster?.brokers.slice(0, BROKERS_MAX) ?? [];
  return [
    {
      name: 'versions.json',
      about: 'the versions of this command and of Node.js here',
      read: () => Promise.resolve(renderJson(here)),
    },
    {
      name: 'health.json',
      about: 'the output of "cluster health"',
      read: ask((broker) => broker.clusterHealth()),
    },
    {
      name: 'cluster.json',
      about: 'brokers with their addresses and states, and partition moves',
      read: ask(async (broker) => ({
        ...(await broker.describeCluster()),
        members: await broker.ask(listBrokers, {}),
        moves: await broker.ask(listMoves, {}),
      })),
    },
    {
      name: 'topics.json',
      about: 'names, leaders and replicas of all topics',
      read: ask((broker) => broker.describeTopics(undefined, { allowStale: true })),
    },
    {
      name: 'groups.json',
      about: 'names and states of consumer groups',
      read: ask((broker) => broker.group({ kind: 'list', allowsPartial: true })),
    },
    {
      name: 'history.json',
      about: 'the leader history of the metadata partition and some others',
      read: ask(readHistories),
    },
    ...brokers.map((broker) => ({
      name: `broker-${broker.nodeId}.txt`,
      about: `version, settings and metrics of broker ${broker.nodeId}`,
      read: () =>
        readBroker(
          brokerUrl(broker, cluster!, sources.scheme),
          cluster!.clusterId,
          sources.connector,
        ),
    })),
    ...logs.map((path, at) => ({
      name: `log-${at + 1}-${basename(path)
        .replaceAll(/[^\w.-]/g, '_')
        .slice(-60)}`,
      about: `the end of ${path}`,
      isLog: true,
      read: () => readEnd(path),
    })),
  ];
}

/**
 * Reads the leader history of the metadata partition and of up to HISTORIES_MAX other partitions.
 * Under-replicated partitions are chosen first.
 */
async function readHistories(broker: BrokerApi): Promise<unknown> {
  const topics = await broker.describeTopics(undefined, { allowStale: true });
  const partitions = topics.flatMap(({ name, partitions: all }) =>
    all.map(({ partition, replicas, inSyncReplicas }) => ({
      topic: name,
      partition,
      missing: replicas.length - inSyncReplicas.length,
    })),
  );
  const chosen = partitions.toSorted((a, b) => b.missing - a.missing).slice(0, HISTORIES_MAX);
  const histories = [await partitionHistory(broker, { topic: METADATA_TOPIC, partition: 0 })];
  for (const one of chosen) histories.push(await partitionHistory(broker, one));
  return histories;
}

async function readBroker(
  url: string,
  clusterId: string,
  connector: ConnectionFactory,
): Promise<string> {
  const connection = await connector.connect([url], () => clusterId);
  try {
    const { metrics, settings, ...self } = await connection.ask(describeSelf, { metrics: METRICS });
    const shown = settings.map(({ name, value }) => [name, isSecretName(name) ? '' : value]);
    return `${renderJson({ ...self, settings: Object.fromEntries(shown) })}\n${metrics}`;
  } finally {
    await connection.close();
  }
}

/** Reads the tail of a file, starting at a line boundary. */
async function readEnd(path: string): Promise<string> {
  const file = await open(path);
  try {
    const { size } = await file.stat();
    const start = Math.max(0, size - LOG_BYTES);
    const buffer = Buffer.alloc(Math.min(size, LOG_BYTES));
    const { bytesRead } = await file.read({ buffer, position: start });
    const text = buffer.toString('utf8', 0, bytesRead);
    return start === 0 ? text : text.slice(text.indexOf('\n') + 1);
  } finally {
    await file.close();
  }
}
