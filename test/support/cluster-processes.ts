/**
 * A cluster of real broker processes in a temporary directory, which a test can format, start, kill
 * and restart. `await using` stops it and deletes its files, however the test ends.
 */
import { ensureDirSync, removeSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TopicDescription } from '../../src/api/broker-api.ts';
import { formatBroker } from '../../src/cli/broker/format-data-directory.ts';
import { newId } from '../../src/cli/generate-kafka-uuid.ts';
import {
  connect,
  connectAny,
  type FlotillaConnection,
} from '../../src/client/connection/node-connection.ts';
import { BrokerError } from '../../src/model/errors.ts';
import type { TopicPartition } from '../../src/model/topic-partition.ts';
import { BrokerChild } from './broker-child.ts';
import { builtCommand } from './built-command.ts';
import { freePorts, HOST } from './free-ports.ts';
import { WAIT_MS_MAX } from './time-limits.ts';

const START_ATTEMPTS = 5;
const STOP_MS_MAX = 5_000;
/**
 * The polling interval is a tenth of the time waited so far, within these bounds, to keep the load
 * on the brokers low.
 */
const POLL_MS = { least: 10, most: 200 };
/**
 * Each broker needs three ports: one for HTTP and WebSocket, one for other brokers, and one for
 * Kafka clients.
 */
const PORTS_EACH = 3;
const LOG_SHOWN_CHARACTERS = 1500;

export interface ClusterOptions {
  readonly brokers?: number;
  /** Written into every broker's configuration. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Per-broker settings. null removes a setting. */
  readonly settingsOf?: (place: BrokerPlace) => BrokerSettings;
  /** A separate location for the data directories. It is not deleted afterwards. */
  readonly dataRoot?: string;
  /** The timeout for waiting until the cluster meets a condition (see `until`). */
  readonly waitMsMax?: number;
  /** The parent of the cluster's directory. Defaults to the system's temporary directory. */
  readonly root?: string;
  /**
   * Returns the path of the main.js that a broker should run, so that a test can use a different
   * release. Called each time the broker starts.
   */
  readonly commandOf?: (nodeId: number) => string;
  /** Per-broker overrides. */
  readonly environmentOf?: (nodeId: number) => BrokerEnvironment;
  /** Called with the signal or exit code whenever a broker process exits, for any reason. */
  readonly onEnded?: (nodeId: number, how: string) => void;
}

type BrokerSettings = Readonly<Record<string, string | number | boolean | null>>;

export interface BrokerEnvironment {
  readonly dataRoot?: string;
  /** The bind address. Defaults to loopback. */
  readonly host?: string;
  /** The address advertised to clients and other brokers. Defaults to `host`. */
  readonly advertisedHost?: string;
  /** Overrides of the shared settings. null removes a setting. */
  readonly settings?: BrokerSettings;
  /** A command that wraps the broker, such as `nsenter` with its options. */
  readonly wrapper?: readonly string[];
}

export interface BrokerPlace {
  readonly nodeId: number;
  readonly directoryId: string;
  readonly host: string;
  readonly advertisedHost: string;
  readonly httpPort: number;
  readonly peerPort: number;
  readonly kafkaPort: number;
  readonly url: string;
  readonly dataPath: string;
  readonly configPath: string;
  readonly logPath: string;
}

export class ClusterProcesses implements AsyncDisposable {
  readonly directory: string;
  readonly places: readonly BrokerPlace[];
  readonly clusterId: string = newId();
  private readonly options: ClusterOptions;
  private readonly command: string;
  private readonly running = new Map<number, BrokerChild>();
  private readonly connections = new Set<FlotillaConnection>();

  private constructor(options: ClusterOptions, ports: readonly number[], command: string) {
    this.options = options;
    this.command = command;
    this.directory = mkdtempSync(join(options.root ?? tmpdir(), 'flotilla-e2e-'));
    const count = ports.length / PORTS_EACH;
    this.places = ports.slice(0, count).map((httpPort, i) => {
      const nodeId = i + 1;
      const around = options.environmentOf?.(nodeId) ?? {};
      const { host = HOST, advertisedHost = host } = around;
      const dataRoot = around.dataRoot ?? options.dataRoot ?? this.directory;
      return {
        nodeId,
        directoryId: newId(),
        host,
        advertisedHost,
        httpPort,
        peerPort: ports[count + i]!,
        kafkaPort: ports[2 * count + i]!,
        url: `ws://${host}:${httpPort}`,
        dataPath: join(dataRoot, `data-${nodeId}`),
        configPath: join(this.directory, `broker-${nodeId}.yaml`),
        logPath: join(this.directory, `broker-${nodeId}.log`),
      };
    });
  }

  /**
   * Formats and starts a cluster. Resolves when all brokers are connected and the metadata
   * partition has a leader.
   */
  static async start(options: ClusterOptions = {}): Promise<ClusterProcesses> {
    for (let attempt = 1; ; attempt += 1) {
      const cluster = await ClusterProcesses.format(options);
      try {
        cluster.startAll();
        await cluster.waitReady();
        return cluster;
      } catch (error) {
        await cluster.stop();
        // Retry only if a port was in use. Another program can take a port after it was found to be
        // free.
        if (attempt === START_ATTEMPTS || !String(error).includes('already listening on'))
          throw error;
      }
    }
  }

  /** Formats the data directories without starting any broker. */
  static async format(options: ClusterOptions = {}): Promise<ClusterProcesses> {
    const ports = await freePorts((options.brokers ?? 3) * PORTS_EACH);
    const command = options.commandOf?.(1) ?? (await builtCommand());
    const cluster = new ClusterProcesses(options, ports, command);
    for (const nodeId of cluster.nodeIds) await cluster.formatBroker(nodeId);
    return cluster;
  }

  get nodeIds(): number[] {
    return this.places.map((place) => place.nodeId);
  }

  get ports(): number[] {
    return this.places.flatMap((place) => [place.httpPort, place.peerPort, place.kafkaPort]);
  }

  /** The URLs of the running brokers. */
  get urls(): string[] {
    return this.places.filter(({ nodeId }) => this.running.has(nodeId)).map(({ url }) => url);
  }

  /** The Kafka bootstrap addresses of all brokers, running or not. */
  get kafkaAddresses(): string[] {
    return this.places.map(({ advertisedHost, kafkaPort }) => `${advertisedHost}:${kafkaPort}`);
  }

  urlsWithout(nodeId: number): string[] {
    return this.urls.filter((url) => url !== this.place(nodeId).url);
  }

  place(nodeId: number): BrokerPlace {
    const place = this.places.find((one) => one.nodeId === nodeId);
    if (place === undefined) throw new Error(`There is no broker ${nodeId}.`);
    return place;
  }

  pidOf(nodeId: number): number | undefined {
    return this.running.get(nodeId)?.pid;
  }

  isRunning(nodeId: number): boolean {
    return this.running.has(nodeId);
  }

  /** The broker's output so far, across restarts. */
  logOf(nodeId: number): string {
    return readFileSync(this.place(nodeId).logPath, 'utf8');
  }

  /**
   * Formats a broker's data directory for this cluster. It can be called again after the directory
   * has been wiped.
   */
  async formatBroker(nodeId: number): Promise<void> {
    const place = this.place(nodeId);
    const { dataPath, configPath, host, advertisedHost } = place;
    ensureDirSync(this.directory);
    const voters = this.places.map((voter) => {
      return { ...voter, host: voter.advertisedHost, port: voter.peerPort };
    });
    const { clusterId } = this;
    const command = this.options.commandOf?.(nodeId);
    if (command === undefined) await formatBroker(dataPath, { clusterId, nodeId, voters });
    else {
      const ids = ['--cluster-id', clusterId, '--node-id', String(nodeId), '--data', dataPath];
      const list = voters.map((one) => `${one.nodeId}@${one.host}:${one.port}:${one.directoryId}`);
      const args = [command, 'broker', 'format', ...ids, '--voters', list.join(',')];
      execFileSync(process.execPath, args);
    }
    const settings = {
      'data.dir': dataPath,
      'http.host': host,
      'http.port': place.httpPort,
      'peer.host': host,
      'peer.port': place.peerPort,
      'kafka.host': host,
      'kafka.port': place.kafkaPort,
      'advertised.host': advertisedHost,
      ...this.options.settings,
      ...this.options.environmentOf?.(nodeId).settings,
      ...this.options.settingsOf?.(place),
    };
    const lines = Object.entries(settings).map(
      ([name, value]) => `${name}: ${JSON.stringify(value)}`,
    );
    writeFileSync(configPath, `${lines.join('\n')}\n`);
  }

  startAll(): void {
    for (const nodeId of this.nodeIds) this.startBroker(nodeId);
  }

  /**
   * Starts a broker process. It inherits this process's environment variables, plus those in `env`.
   * `options` are extra arguments for `broker start`.
   */
  startBroker(
    nodeId: number,
    env?: Readonly<Record<string, string>>,
    options: readonly string[] = [],
  ): void {
    const { configPath, logPath } = this.place(nodeId);
    const wrapper = this.options.environmentOf?.(nodeId).wrapper;
    const command = this.options.commandOf?.(nodeId) ?? this.command;
    const args = ['broker', 'start', '--stop-with-stdin', ...options];
    const child = new BrokerChild({ command, configPath, logPath, env, wrapper, args });
    this.running.set(nodeId, child);
    void child.ended.then((how) => {
      if (this.running.get(nodeId) === child) this.running.delete(nodeId);
      this.options.onEnded?.(nodeId, how);
    });
  }

  /** Resolves with the cause of a running broker's exit, such as `exit code 1`. */
  endOf(nodeId: number): Promise<string> {
    return this.running.get(nodeId)!.ended;
  }

  /** Resolves once the broker has exited, with the performance.now() time of the kill. */
  async kill9(nodeId: number): Promise<number> {
    const atMs = performance.now();
    await this.end(nodeId, 'SIGKILL');
    return atMs;
  }

  /** Kills all brokers at once. Unlike a power failure, this keeps the page cache. */
  async kill9All(): Promise<void> {
    await Promise.all([...this.running.keys()].map((nodeId) => this.end(nodeId, 'SIGKILL')));
  }

  /** Suspends all brokers until they get SIGCONT or are killed. */
  pauseAll(): void {
    for (const nodeId of this.running.keys()) this.signal(nodeId, 'SIGSTOP');
  }

  /** Sends a signal to a running broker. */
  signal(nodeId: number, signal: NodeJS.Signals): void {
    this.running.get(nodeId)?.signal(signal);
  }

  /** A graceful stop. */
  async stopBroker(nodeId: number): Promise<void> {
    await this.end(nodeId, 'SIGTERM');
  }

  /**
   * Stops the broker gracefully if it is running, and starts it again. Resolves when it responds.
   */
  async restart(nodeId: number): Promise<void> {
    if (this.isRunning(nodeId)) await this.stopBroker(nodeId);
    this.startBroker(nodeId);
    await this.waitResponding(nodeId);
  }

  private async waitResponding(nodeId: number): Promise<void> {
    await this.until(`broker ${nodeId} responds`, async () => {
      this.assertRuns(nodeId);
      await (await this.client(nodeId)).close();
      return true;
    });
  }

  /**
   * Connects to broker `nodeId`, or to any running broker if it is omitted. The connection is
   * closed when the cluster stops.
   */
  async client(nodeId?: number): Promise<FlotillaConnection> {
    const options = { clientName: 'e2e' };
    const connection =
      nodeId === undefined
        ? await connectAny(this.urls, options)
        : await connect(this.place(nodeId).url, options);
    this.connections.add(connection);
    void connection.closed.then(() => this.connections.delete(connection));
    return connection;
  }

  /** Sends one request over a new connection, to `nodeId` or to any running broker. */
  async ask<T>(question: (client: FlotillaConnection) => Promise<T>, nodeId?: number): Promise<T> {
    const client = await this.client(nodeId);
    try {
      return await question(client);
    } finally {
      await client.close();
    }
  }

  async waitReady(): Promise<void> {
    await this.until(
      'every broker is connected and the metadata partition has a leader',
      async () => {
        for (const nodeId of this.nodeIds) this.assertRuns(nodeId);
        const { controller, brokers } = await this.ask((client) => client.describeCluster());
        const connected = brokers.filter((broker) => broker.isConnected).length;
        return controller !== undefined && connected === this.places.length;
      },
    );
    // A broker connects to its peers before it listens for clients.
    for (const nodeId of this.nodeIds) await this.waitResponding(nodeId);
  }

  /**
   * Waits until every partition of the named topics (default: all topics) has a running leader. A
   * leader that this object does not manage, such as a broker that joined later, is assumed to be
   * running.
   */
  async waitLed(...names: string[]): Promise<TopicDescription[]> {
    return await this.until('every partition has a leader', async () => {
      const topics = await this.ask((client) =>
        client.describeTopics(names.length === 0 ? undefined : names),
      );
      const isAtWork = (leader: number): boolean =>
        this.isRunning(leader) || !this.nodeIds.includes(leader);
      const isLed = topics.every(
        (topic) =>
          topic.error === undefined &&
          topic.partitions.every(({ leader }) => leader !== undefined && isAtWork(leader)),
      );
      return isLed ? topics : undefined;
    });
  }

  /** Waits until every running broker reports that the cluster is healthy. */
  async waitHealthy(asked?: readonly number[]): Promise<void> {
    await this.until('the cluster is healthy', async () => {
      for (const nodeId of asked ?? this.running.keys()) {
        const { isHealthy, reasons } = await this.ask((client) => client.clusterHealth(), nodeId);
        if (!isHealthy) throw new Error(reasons.join(' '));
      }
      return true;
    });
  }

  /** The current leader according to a running broker. Waits if there is none. */
  async leaderOf({ topic, partition }: TopicPartition): Promise<number> {
    const [description] = await this.waitLed(topic);
    return description!.partitions[partition]!.leader!;
  }

  /** Creates a topic with a replica on every broker, and waits for its leaders. */
  async createTopic(name: string, partitionCount = 1, configs = {}): Promise<void> {
    const replicationFactor = this.places.length;
    const topic = { name, partitionCount, replicationFactor, configs };
    await this.until(`topic ${name} is created`, async () => {
      try {
        await this.ask((client) => client.createTopic(topic));
      } catch (error) {
        // An earlier attempt may have succeeded even though its response was lost.
        if (!(error instanceof BrokerError) || error.errorName !== 'TOPIC_ALREADY_EXISTS')
          throw error;
      }
      return true;
    });
    await this.waitLed(name);
  }

  /** Retries while `attempt` rejects or returns false or undefined. Rejects on timeout. */
  async until<T>(what: string, attempt: () => Promise<T | undefined | false>): Promise<T> {
    const { waitMsMax = WAIT_MS_MAX } = this.options;
    const beganMs = performance.now();
    let last: unknown;
    for (let waitedMs = 0; waitedMs < waitMsMax; waitedMs = performance.now() - beganMs) {
      try {
        const result = await attempt();
        if (result !== undefined && result !== false) return result;
      } catch (error) {
        if (error instanceof BrokerDied) throw error;
        last = error;
      }
      await sleep(Math.min(POLL_MS.most, Math.max(POLL_MS.least, waitedMs / 10)));
    }
    const logs = this.nodeIds.map(
      (nodeId) => `broker ${nodeId}: ${this.logOf(nodeId).slice(-LOG_SHOWN_CHARACTERS)}`,
    );
    const why = last instanceof Error ? ` ${firstLine(last.message)}` : '';
    throw new Error(
      [`Timed out after ${waitMsMax} ms waiting until ${what}.${why}`, ...logs].join('\n'),
      {
        cause: last,
      },
    );
  }

  async stop(): Promise<void> {
    await Promise.all([...this.connections].map((connection) => connection.close()));
    const force = setTimeout(() => void this.kill9All(), STOP_MS_MAX);
    await Promise.all([...this.running.keys()].map((nodeId) => this.end(nodeId, 'SIGTERM')));
    clearTimeout(force);
    removeSync(this.directory);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  private async end(nodeId: number, signal: NodeJS.Signals): Promise<void> {
    const child = this.running.get(nodeId);
    if (child === undefined) throw new Error(`Broker ${nodeId} is not running.`);
    child.signal(signal);
    await child.ended;
  }

  private assertRuns(nodeId: number): void {
    if (!this.isRunning(nodeId)) throw new BrokerDied(nodeId, this.logOf(nodeId));
  }
}

class BrokerDied extends Error {
  constructor(nodeId: number, log: string) {
    const end = log.slice(-LOG_SHOWN_CHARACTERS);
    const why = end.match(/^Error: .*$/m)?.[0] ?? end.trimEnd().split('\n').at(-1);
    super(`Broker ${nodeId} exited unexpectedly: ${why}\nIts log ends with:\n${end}`);
  }
}

function firstLine(text: string): string {
  return text.split('\n', 1)[0]!;
}
