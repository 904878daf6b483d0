/** The target of a benchmark: a topic's partitions, each with connections that follow its leader. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { PartitionLeadership } from '../../api/broker-api.ts';
import { reachesController } from '../../api/broker-choice.ts';
import { brokerUrl, schemeOf } from '../../client/connection/broker-url.ts';
import { DELETE_ENABLE } from '../../model/protection.ts';
import { CliError } from '../cli-error.ts';
import { ClusterClient, type Connection } from '../connect/cluster-client.ts';
import {
  isBrokerError,
  mayReadAgain,
  mayWriteAgain,
  outcomeOf,
  retrying,
  retryingAtStart,
} from '../connect/retry-rules.ts';
import { findTopic, suggestTopic, UnknownTopic } from '../find-topic.ts';
import { unlessInterrupted } from '../shutdown-signals.ts';
import { brokerCpuMicros } from './broker-cpu.ts';
import { problemOf, type Problem } from '../../model/problem.ts';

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
  /** True if a new topic must keep all records, because the benchmark reads them again. */
  readonly keepsRecords?: boolean;
  /** Receives the error if the new topic cannot be deleted. Default: `close` throws it. */
  readonly onLeftBehind?: (error: CliError) => void;
  readonly signal?: AbortSignal;
}

export interface Route<C extends Connection = Connection> {
  readonly partition: number;
  /** Replaced when the leader changes. */
  connection: C;
  /** False if the connection goes to another broker, which forwards to the leader. */
  isToLeader: boolean;
}

export type ConnectTo<C extends Connection> = (urls: readonly string[]) => Promise<C>;

/** A benchmark fails if a partition is unavailable for longer. */
export const OUTAGE_MS_MAX = 30_000;
const LEADER_MS_MAX = 10_000;
/** A frozen leader returns no error, so the leaders are also looked up at this interval. */
const REFRESH_MS = 1000;
const RETRY_MS = 50;
/** How long the routes do without a leader that does not accept their connections. */
const REDIAL_MS = 5000;
/** Per replica, for all partitions together. */
const RETAINED_BYTES = 1024 ** 3;

export class Target<C extends Connection = Connection> {
  readonly topic: string;
  /** Batch i uses `routes[i % routes.length]`. */
  readonly routes: Route<C>[] = [];
  partitions: readonly number[] = [];
  replicas = 0;
  /** True once a route has had to change its connection. */
  hasFailedOver = false;
  private readonly options: TargetOptions;
  private readonly client: ClusterClient<C>;
  private readonly pools = new Map<number, C[]>();
  private readonly dials = new Map<
    number,
    { readonly done: Promise<unknown>; retryAtMs: number }
  >();
  private urls = new Map<number, string>();
  private mayExist = false;
  private isClosed = false;
  private refreshing: Promise<unknown> | undefined;
  private timer: NodeJS.Timeout | undefined;

  private constructor(options: TargetOptions, connect: ConnectTo<C>) {
    this.options = options;
    this.client = new ClusterClient(options.urls, connect);
    this.topic = options.topic ?? `bench-${Date.now().toString(36)}-${process.pid}`;
  }

  static async open<C extends Connection>(
    options: TargetOptions,
    connect: ConnectTo<C>,
  ): Promise<Target<C>> {
    const target = new Target(options, connect);
    try {
      if (options.topic === undefined) await target.createTopic();
      await target.unlessInterrupted(target.findLeaders());
      return target;
    } catch (error) {
      const misspelt =
        error instanceof UnknownTopic
          ? await target.client.use((broker) => suggestTopic(broker, error)).catch(() => undefined)
          : undefined;
      await target.close().catch(() => undefined);
      throw misspelt ?? error;
    }
  }

  /** Rejects with `Interrupted` after Ctrl-C, without waiting for `work`. */
  async unlessInterrupted<T>(work: Promise<T>): Promise<T> {
    const { signal } = this.options;
    if (signal === undefined) return await work;
    const boxed = work.then((result) => ({ result }));
    return (await unlessInterrupted(boxed, signal)).result;
  }

  /** Replaces the connections, which discards the requests that wait in them for a quota. */
  async reconnect(): Promise<void> {
    clearInterval(this.timer);
    await this.refreshing;
    for (const { connection } of this.routes) void connection.close();
    for (const broker of this.pools.keys()) this.dropPool(broker);
    await this.findLeaders();
  }

  /** Total CPU time of all brokers so far. Undefined if they do not report it. */
  cpuMicros(): Promise<number | undefined> {
    return brokerCpuMicros(this.urls.values());
  }

  /** For requests that any broker serves, and that are safe to repeat. */
  ask<T>(request: (broker: C) => Promise<T>): Promise<T> {
    const mayRepeat = (error: unknown): boolean => mayReadAgain(error) && !isUnknownTopic(error);
    return retrying(() => this.client.poll(request), { giveUpAfterMs: LEADER_MS_MAX, mayRepeat });
  }

  /** Pauses briefly, and points the routes at the current leaders. Never rejects. */
  async refresh(): Promise<void> {
    await (this.refreshing ??= sleep(RETRY_MS)
      .then(() => (this.isClosed ? undefined : this.route()))
      .catch(() => undefined)
      .finally(() => (this.refreshing = undefined)));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.timer);
    for (const connection of [...this.pools.values()].flat()) void connection.close();
    try {
      if (this.mayExist) await this.ask((broker) => this.deleteTopic(broker));
    } catch (cause) {
      if (isUnknownTopic(cause)) return;
      const { text, next } = advisePrefixRule(cause);
      const error = new CliError(
        `The benchmark's topic was not deleted: ${text}`,
        isUnauthorized(cause) ? next : `delete it with: npx flotilla topic delete ${this.topic}`,
      );
      if (this.options.onLeftBehind === undefined) throw error;
      this.options.onLeftBehind(error);
    } finally {
      await this.refreshing;
      await this.client.close();
    }
  }

  /** The topic is the benchmark's own, so the brokers' `delete.topic.enable=false` must not keep it. */
  private async deleteTopic(broker: C): Promise<void> {
    try {
      await broker.deleteTopic(this.topic);
    } catch (error) {
      if (!isBrokerError(error) || error.errorName !== 'TOPIC_DELETION_DISABLED') throw error;
      await broker.alterTopicConfig(this.topic, { [DELETE_ENABLE]: 'true' });
      await broker.deleteTopic(this.topic);
    }
  }

  private async createTopic(): Promise<void> {
    const { partitionCount, keepsRecords = false } = this.options;
    const configs = {
      'cleanup.policy': 'delete',
      'retention.bytes': String(keepsRecords ? -1 : Math.ceil(RETAINED_BYTES / partitionCount)),
      // Random bytes have no place in the backup, where they would outlive the topic.
      'remote.log.copy.disable': 'true',
    };
    const create = async (broker: C): Promise<void> => {
      this.mayExist = true;
      await broker
        .createTopic({ name: this.topic, partitionCount, configs })
        .catch((error: unknown) => {
          this.mayExist = outcomeOf(error) === 'unknown';
          throw error;
        });
    };
    await retrying(() => this.client.use(create), retryingAtStart(mayWriteAgain));
  }

  private async findLeaders(): Promise<void> {
    const giveUpAt = performance.now() + LEADER_MS_MAX;
    const route = () =>
      retrying(async () => this.isClosed || (await this.route()), retryingAtStart(mayReadAgain));
    while (!(await route())) {
      if (performance.now() > giveUpAt) {
        throw new CliError(
          `The topic "${this.topic}" has a partition without a leader.`,
          'see which brokers are running: npx flotilla cluster health',
        );
      }
      await sleep(RETRY_MS);
    }
    await Promise.all(Array.from(this.dials.values(), ({ done }) => done));
    await route();
    if (this.isClosed) return;
    this.hasFailedOver = false;
    this.client.addFallbacks(this.urls.values());
    this.timer = setInterval(() => void this.refresh(), REFRESH_MS + this.partitions.length);
  }

  /** Returns true if every partition has a leader. */
  private async route(): Promise<boolean> {
    const { urls, partition: only, connections } = this.options;
    const [entry, cluster, topic] = await this.client.poll(async (broker) => {
      return [
        broker,
        await broker.describeCluster(),
        await findTopic(broker, this.topic, only),
      ] as const;
    });
    this.urls = new Map(
      cluster.brokers.map((one) => [one.nodeId, brokerUrl(one, cluster, schemeOf(urls[0]!))]),
    );
    const all = topic.partitions.filter(({ partition }) => partition === (only ?? partition));
    if (this.partitions.length === 0) this.partitions = all.map(({ partition }) => partition);
    const chosen = all.slice(0, this.partitions.length);
    this.replicas ||= chosen[0]?.replicas.length ?? 0;
    for (const leader of new Set(chosen.flatMap((one) => one.leader ?? []))) this.dial(leader);
    for (let at = 0; at < chosen.length * connections; at += 1)
      this.point(at, chosen[at % chosen.length]!, entry);
    for (const { nodeId, isConnected } of cluster.brokers) {
      const isLost = !isConnected && !chosen.some(({ leader }) => leader === nodeId);
      // This fails the requests that a frozen or cut-off broker would hold.
      if (isLost && reachesController(cluster)) this.dropPool(nodeId);
    }
    return chosen.length > 0 && chosen.every(({ leader }) => leader !== undefined);
  }

  private point(at: number, { partition, leader }: PartitionLeadership, entry: C): void {
    const direct = this.pools.get(leader ?? -1)?.[Math.floor(at / this.partitions.length)];
    const connection = direct ?? entry;
    const route = (this.routes[at] ??= { partition, connection, isToLeader: false });
    this.hasFailedOver ||= route.connection !== connection;
    route.connection = connection;
    route.isToLeader = direct !== undefined;
  }

  /** Connects in the background, because the leader's address may be unreachable from here. */
  private dial(leader: number): void {
    const url = this.urls.get(leader);
    const isDue = performance.now() >= (this.dials.get(leader)?.retryAtMs ?? 0);
    if (url === undefined || this.pools.has(leader) || !isDue) return;
    const attempts = Array.from({ length: this.options.connections }, () =>
      this.client.connect([url]).catch(() => undefined),
    );
    const adopt = async (): Promise<void> => {
      const pool = (await Promise.all(attempts)).filter((one) => one !== undefined);
      this.dials.get(leader)!.retryAtMs = performance.now() + (pool.length === 0 ? REDIAL_MS : 0);
      if (pool.length > 0) this.pools.set(leader, pool);
      if (this.isClosed) this.dropPool(leader);
      for (const { closed } of pool)
        void closed.then(() => this.pools.get(leader) === pool && this.dropPool(leader));
    };
    this.dials.set(leader, { done: adopt(), retryAtMs: Infinity });
  }

  private dropPool(broker: number): void {
    for (const connection of this.pools.get(broker) ?? []) void connection.close();
    this.pools.delete(broker);
  }
}

export function isUnauthorized(error: unknown): error is Error {
  return isBrokerError(error) && error.errorName.endsWith('_AUTHORIZATION_FAILED');
}

/**
 * A broker advises a rule for the one topic and operation that it denied. The benchmark's own topic
 * has another name in each run, so this replaces that rule with one that covers every run.
 */
export function advisePrefixRule(error: unknown): Problem {
  const problem = problemOf(error);
  const user = /^(.+) \S+ topic (?:bench-[\da-z]+-\d+|TOPIC)$/.exec(problem.subject)?.[1];
  if (problem.kind !== 'no-acl' || user === undefined) return problem;
  const next = `to allow the benchmark's own topics: npx flotilla acl add ${user} all topic bench- --prefix`;
  return { ...problem, next };
}

function isUnknownTopic(error: unknown): boolean {
  return isBrokerError(error) && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION';
}
