/** The target of a benchmark: a topic's partitions, each with connections to its leader. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi, TopicDescription } from '../../api/broker-api.ts';
import { brokerUrl, schemeOf } from '../../client/connection/broker-url.ts';
import { CliError } from '../cli-error.ts';
import type { Connection } from '../connect/cluster-client.ts';
import { findTopic, suggestTopic, UnknownTopic } from '../find-topic.ts';
import { get as getPlain } from 'node:http';
import { get as getOverTls, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { tlsOptions } from '../connect/tls.ts';

export interface TargetOptions {
  readonly urls: readonly string[];
  /** Default: a new topic, which is deleted at the end. */
  readonly topic?: string;
  /** Use only this partition. Default: all partitions, round-robin. */
  readonly partition?: number;
  /** The number of partitions of a new topic. */
  readonly partitionCount: number;
  /** Connections per leader. */
  readonly connections: number;
}

export interface Target<C extends Connection = Connection> {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly replicas: number;
  /**
   * The partitions and connections to send to, in round-robin order: batch i uses `routes[i %
   * routes.length]`.
   */
  readonly routes: readonly Route<C>[];
  /** Total CPU time of all brokers so far. Undefined if they do not report it. */
  cpuMicros(): Promise<number | undefined>;
  close(): Promise<void>;
}

export interface Route<C extends Connection = Connection> {
  readonly partition: number;
  readonly connection: C;
  /**
   * False if the batch is sent to a broker other than the partition leader, which forwards it to
   * the leader.
   */
  readonly isToLeader: boolean;
}

export type ConnectTo<C extends Connection> = (urls: readonly string[]) => Promise<C>;

const LEADER_MS_MAX = 10_000;

export async function openTarget<C extends Connection>(
  options: TargetOptions,
  connect: ConnectTo<C>,
): Promise<Target<C>> {
  const entry = await connect(options.urls);
  const connections: C[] = [entry];
  const topic = options.topic ?? (await createOwnTopic(entry, options.partitionCount));
  const close = async (): Promise<void> => {
    try {
      if (options.topic === undefined) await entry.deleteTopic(topic);
    } finally {
      await Promise.all(connections.map((connection) => connection.close()));
    }
  };
  try {
    const described = await waitForLeaders(entry, topic, options.partition);
    const chosen = described.partitions.filter(
      ({ partition }) => options.partition === undefined || options.partition === partition,
    );
    const urls = await brokerUrls(entry, schemeOf(options.urls[0]!));
    const pools = new Map<number, C[]>();
    for (const leader of new Set(chosen.map((partition) => partition.leader!))) {
      const pool = await connectTimes(urls.get(leader), options.connections, connect);
      connections.push(...pool);
      pools.set(leader, pool);
    }
    const routes = Array.from({ length: chosen.length * options.connections }, (_, i): Route<C> => {
      const { partition, leader } = chosen[i % chosen.length]!;
      const connection = pools.get(leader!)?.[Math.floor(i / chosen.length)];
      return { partition, connection: connection ?? entry, isToLeader: connection !== undefined };
    });
    return {
      topic,
      partitions: chosen.map(({ partition }) => partition),
      replicas: chosen[0]!.replicas.length,
      routes,
      cpuMicros: () => brokerCpuMicros(urls.values()),
      close,
    };
  } catch (error) {
    const misspelt =
      error instanceof UnknownTopic
        ? await suggestTopic(entry, error).catch(() => undefined)
        : undefined;
    await close().catch(() => undefined);
    throw misspelt ?? error;
  }
}

async function createOwnTopic(broker: BrokerApi, partitionCount: number): Promise<string> {
  const name = `bench-${Date.now().toString(36)}-${process.pid}`;
  await broker.createTopic({ name, partitionCount });
  return name;
}

async function waitForLeaders(
  broker: BrokerApi,
  name: string,
  partition: number | undefined,
): Promise<TopicDescription> {
  const giveUpAt = performance.now() + LEADER_MS_MAX;
  for (;;) {
    const topic = await findTopic(broker, name, partition);
    const isLed = topic.partitions.every(({ leader }) => leader !== undefined);
    if (isLed && topic.partitions.length > 0) return topic;
    if (performance.now() > giveUpAt) {
      throw new CliError(
        `The topic "${name}" has a partition without a leader.`,
        'see which brokers are running: npx flotilla cluster health',
      );
    }
    await sleep(20);
  }
}

async function brokerUrls(
  broker: BrokerApi,
  scheme: 'ws' | 'wss',
): Promise<ReadonlyMap<number, string>> {
  const cluster = await broker.describeCluster();
  return new Map(cluster.brokers.map((one) => [one.nodeId, brokerUrl(one, cluster, scheme)]));
}

/**
 * Opens `times` connections to a partition leader, and returns those that succeeded. If the leader
 * is unreachable, the benchmark sends its requests to another broker, which forwards them to the
 * leader.
 */
async function connectTimes<C extends Connection>(
  url: string | undefined,
  times: number,
  connect: ConnectTo<C>,
): Promise<C[]> {
  if (url === undefined) return [];
  const attempts = Array.from({ length: times }, () => connect([url]).catch(() => undefined));
  const connections = await Promise.all(attempts);
  return connections.filter((connection) => connection !== undefined);
}

const TIMEOUT_MS = 2000;

/**
 * Total CPU time of all brokers in microseconds, read from /metrics. Undefined if any broker does
 * not report it. CPU time per batch is the figure least affected by a busy disk or machine.
 */
async function brokerCpuMicros(webSocketUrls: Iterable<string>): Promise<number | undefined> {
  const readings = await Promise.all(Array.from(webSocketUrls, readCpuSeconds));
  let seconds = 0;
  for (const reading of readings) {
    if (reading === undefined) return undefined;
    seconds += reading;
  }
  return seconds * 1e6;
}

async function readCpuSeconds(webSocketUrl: string): Promise<number | undefined> {
  try {
    const metrics = await read(new URL(`${webSocketUrl.replace(/^ws/, 'http')}/metrics`));
    const found = /^process_cpu_seconds_total (\S+)/m.exec(metrics);
    return found === null ? undefined : Number(found[1]);
  } catch {
    return undefined;
  }
}

/**
 * Sends a GET request and returns the response body. It does not use `fetch`, because `fetch` has
 * no option for TLS certificates.
 */
function read(url: URL): Promise<string> {
  const get = url.protocol === 'https:' ? getOverTls : getPlain;
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    get(url, { ...tlsOptions([url.href]), signal } as RequestOptions, (response) => {
      text(response).then(resolve, reject);
    }).once('error', reject);
  });
}
