/**
 * Manages the brokers of `flotilla dev`: formats new directories, starts the brokers, waits until
 * they are ready, and stops them.
 */
import { ensureDirSync } from 'fs-extra/esm';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi, TopicDescription } from '../../api/broker-api.ts';
import { BrokerProcess, type Death } from '../broker/broker-process.ts';
import { CliError } from '../cli-error.ts';
import { ClusterClient } from '../connect/cluster-client.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { NoBrokerReachable } from '../connect/no-broker-reachable.ts';
import { formatBroker } from '../broker/format-data-directory.ts';
import { ProgressTimeout } from './progress-timeout.ts';
import { writeCluster, type DevCluster } from './broker-list-file.ts';
import { DEV_HOST, nodeOf, type DevLayout, type DevNode } from './layout.ts';
import { readUserSettings, writeBrokerConfig } from './broker-settings.ts';
import { ConnectionFactory } from '../connect/connection-factory.ts';

export const DEMO_TOPIC = 'demo';
const DEMO_PARTITIONS = 3;
const POLL_MS = 20;
/**
 * How long a broker may take to stop. A clean shutdown syncs files for every partition, which takes
 * up to 20 ms each on a Mac. Killing the broker instead would double the syncs of its next start.
 */
const STOP_MS_MAX = 120_000;
const SLOW_STOP_MS = 2000;
/** How long a broker may take to start serving. It first has to read the end of each log. */
const START_MS_MAX = 120_000;
/**
 * The timeout for waiting until all partitions have leaders. It restarts whenever another partition
 * gets a leader.
 */
const STALL_MS_MAX = 30_000;
const PROGRESS_INTERVAL_MS = 5000;
/**
 * How long to wait for all followers to be in sync. Followers are normally in sync one heartbeat
 * after an election, but a follower whose broker is down never catches up.
 */
const IN_SYNC_MS_MAX = 500;

export interface DevBrokersOptions {
  readonly layout: DevLayout;
  readonly cluster: DevCluster;
  readonly isVerbose: boolean;
  /** Gets the brokers' logs if `isVerbose` is set. */
  readonly logOutput: NodeJS.WritableStream;
  /** The file of `--config`. */
  readonly configFile?: string | undefined;
  readonly printNotice: (line: string) => void;
  /**
   * The `--data` option, with a leading space, to append to the suggested `dev restart` command.
   * Empty if none is needed.
   */
  readonly dataOption: string;
}

export class DevBrokers {
  readonly nodes: readonly DevNode[];
  readonly client: ClusterClient;
  private readonly options: DevBrokersOptions;
  private readonly processes: readonly BrokerProcess[];
  private starting: readonly Promise<boolean>[] = [];
  private hasBeenReady = false;
  /** Brokers serve before the cluster is ready, so a client may delete `demo` in between. */
  private hasHadDemo = false;
  private lastDeath: Death | undefined;

  constructor(options: DevBrokersOptions) {
    this.options = options;
    this.nodes = options.cluster.brokers.map((broker) => nodeOf(options.layout, broker));
    this.client = new ClusterClient(
      this.nodes.map((node) => node.url),
      new ConnectionFactory().connect,
    );
    this.processes = this.nodes.map((node) => {
      const show = (line: string) => options.logOutput.write(`broker ${node.nodeId} | ${line}\n`);
      return new BrokerProcess({
        args: ['--config', node.configPath],
        output: options.isVerbose ? { stdout: show, stderr: show } : { logPath: node.logPath },
        stopMsMax: STOP_MS_MAX,
        onDied: (death) => this.died(node, death),
      });
    });
  }

  pidOf(nodeId: number): number | undefined {
    return this.processOf(nodeId)?.pid;
  }

  async start(): Promise<void> {
    await this.format();
    this.configure(this.nodes);
    this.starting = this.processes.map((one, i) => {
      const node = this.nodes[i]!;
      if (!isWiped(node)) return one.start();
      this.options.printNotice(
        `Broker ${node.nodeId} was not started: ${missingDataMessage(node)}`,
      );
      return Promise.resolve(false);
    });
    // Load the client while the brokers start.
    await import('../../client/connection/node-connection.ts');
  }

  /** Waits until the topic `demo` has been created and every partition has a leader. */
  async untilReady(signal: AbortSignal): Promise<TopicDescription[]> {
    const started = sleep(START_MS_MAX, undefined, { signal, ref: false }).catch(() => undefined);
    await Promise.race([untilMajorityServes(this.starting), started]);
    const timeout = new ProgressTimeout(STALL_MS_MAX, performance.now());
    let reportedAtMs = performance.now();
    let ledSinceMs: number | undefined;
    for (;;) {
      if (signal.aborted) return [];
      this.assertMajorityRuns();
      const topics = await this.tryTopics();
      const all = topics?.flatMap(({ partitions }) => partitions) ?? [];
      const led = all.filter(({ leader }) => leader !== undefined).length;
      const nowMs = performance.now();
      if (timeout.recordProgress(led, nowMs) && nowMs - reportedAtMs > PROGRESS_INTERVAL_MS) {
        reportedAtMs = nowMs;
        this.options.printNotice(`${led} of ${all.length} partitions have a leader.`);
      }
      if (topics !== undefined && led === all.length) {
        ledSinceMs ??= performance.now();
        if (isInSync(topics) || performance.now() - ledSinceMs > IN_SYNC_MS_MAX) {
          this.hasBeenReady = true;
          return topics;
        }
      }
      if (timeout.hasExpired(performance.now())) throw this.notReady(led, all.length);
      await sleep(POLL_MS);
    }
  }

  /**
   * Restarts broker `nodeId`, stopping it gracefully if it is running. The broker gets the current
   * contents of the `--config` file; without one, edits to its own file apply. Returns the message
   * to print.
   */
  async restart(nodeId: number): Promise<string> {
    const { one, node } = this.find(nodeId);
    // An invalid file must not cost a running broker, so it is read before the stop.
    if (this.options.configFile !== undefined && !isWiped(node)) this.configure([node]);
    await one.stop();
    if (isWiped(node)) {
      throw new CliError(
        missingDataMessage(node),
        'to start over with an empty cluster, stop "flotilla dev", and start it with a new directory in --data.',
      );
    }
    const startedAt = performance.now();
    const timeout = sleep(START_MS_MAX, false, { ref: false });
    const serves = await Promise.race([one.start(), timeout]);
    if (!serves) throw this.couldNotStart(node, one.isRunning);
    const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
    const sentence = `Broker ${nodeId} is running again (pid ${one.pid}) after ${seconds} s.`;
    this.options.printNotice(sentence);
    return sentence;
  }

  /** Kills broker `nodeId` with SIGKILL. Returns the message to print. */
  async kill(nodeId: number): Promise<string> {
    const { one } = this.find(nodeId);
    const { pid } = one;
    const restart = `npx flotilla dev restart ${nodeId}${this.options.dataOption}`;
    if (pid === undefined)
      throw new CliError(`Broker ${nodeId} is not running.`, `start it with: ${restart}`);
    one.kill();
    await one.stop();
    const sentence = `Killed broker ${nodeId} (pid ${pid}). Restart it with: ${restart}`;
    this.options.printNotice(sentence);
    return sentence;
  }

  async stop(): Promise<void> {
    const notice = 'Waiting for the brokers to sync their files. Press Ctrl-C again to exit now.';
    const slow = setTimeout(() => this.options.printNotice(notice), SLOW_STOP_MS);
    await Promise.all([this.client.close(), ...this.processes.map((one) => one.stop())]);
    clearTimeout(slow);
  }

  private find(nodeId: number): { one: BrokerProcess; node: DevNode } {
    const one = this.processOf(nodeId);
    const node = this.nodes.find((candidate) => candidate.nodeId === nodeId);
    if (one !== undefined && node !== undefined) return { one, node };
    throw new CliError(
      `There is no broker ${nodeId} in this cluster.`,
      `choose one from 1 to ${this.nodes.length}.`,
    );
  }

  private configure(nodes: readonly DevNode[]): void {
    const { configFile, dataOption } = this.options;
    const settings = readUserSettings(configFile);
    for (const node of nodes) writeBrokerConfig(node, this.nodes.length, dataOption, settings);
  }

  private processOf(nodeId: number): BrokerProcess | undefined {
    return this.processes[this.nodes.findIndex((node) => node.nodeId === nodeId)];
  }

  private async format(): Promise<void> {
    const { cluster, layout } = this.options;
    if (cluster.isFormed) return;
    const voters = this.nodes.map((node, i) => ({
      nodeId: node.nodeId,
      host: DEV_HOST,
      port: node.peerPort,
      directoryId: cluster.brokers[i]!.directoryId,
    }));
    // An interrupted first start may already have formatted some directories.
    const missing = this.nodes.filter(
      (node) => !existsSync(join(node.dataPath, 'meta.properties')),
    );
    await Promise.all(
      missing.map(async ({ dataPath, nodeId }) => {
        ensureDirSync(dirname(dataPath));
        await formatBroker(dataPath, { clusterId: cluster.clusterId, nodeId, voters });
      }),
    );
    writeCluster(layout.directory, { ...cluster, isFormed: true });
  }

  /**
   * Describes the topics. Returns undefined if no broker can respond. If the topic `demo` has
   * not been seen yet, creates it and returns undefined too.
   */
  private async tryTopics(): Promise<TopicDescription[] | undefined> {
    try {
      const topics = await this.client.use((broker) => broker.describeTopics());
      this.hasHadDemo ||= topics.some((topic) => topic.name === DEMO_TOPIC);
      if (!this.hasHadDemo) {
        await this.client.use((broker) => this.createDemo(broker));
        this.hasHadDemo = true;
        return undefined;
      }
      return topics;
    } catch (error) {
      if (error instanceof NoBrokerReachable || isBrokerError(error)) return undefined;
      throw error;
    }
  }

  /**
   * Creates the demo topic. This fails if the metadata partition has no leader yet or if too few
   * brokers have registered, so the caller retries.
   */
  private async createDemo(broker: BrokerApi): Promise<void> {
    await broker.createTopic({
      name: DEMO_TOPIC,
      partitionCount: DEMO_PARTITIONS,
      replicationFactor: Math.min(3, this.nodes.length),
    });
  }

  private died(node: DevNode, death: Death): void {
    this.lastDeath = death;
    const why = death.sentence === undefined ? '.' : `: ${death.sentence}`;
    const { printNotice, dataOption } = this.options;
    const next =
      death.hasServed && this.hasBeenReady
        ? ` Restart it with: npx flotilla dev restart ${node.nodeId}${dataOption}`
        : '';
    printNotice(`Broker ${node.nodeId} (pid ${death.pid}) ${death.how}${why}${next}`);
  }

  private assertMajorityRuns(): void {
    const running = this.processes.filter((one) => one.isRunning).length;
    if (running > this.processes.length / 2) return;
    const exitReason = this.lastDeath?.sentence;
    throw new CliError(
      `Too few brokers started: ${running} of ${this.processes.length} are running${exitReason === undefined ? '' : ` (${exitReason})`}.`,
      `read the last lines of ${this.nodes[0]!.logPath}`,
    );
  }

  private couldNotStart(node: DevNode, isRunning: boolean): CliError {
    const exitReason = isRunning ? undefined : this.lastDeath?.sentence;
    const what = isRunning ? `is not ready after ${START_MS_MAX / 1000} s` : 'did not start';
    return new CliError(
      `Broker ${node.nodeId} ${what}${exitReason === undefined ? '' : `: ${exitReason}`}`,
      `read the last lines of ${node.logPath}`,
    );
  }

  private notReady(led: number, all: number): CliError {
    const seen = all === 0 ? 'no broker responded' : `${led} of ${all} partitions have a leader`;
    return new CliError(
      `The cluster is not ready, and nothing has changed for ${STALL_MS_MAX / 1000} s: ${seen}.`,
      `read the last lines of ${this.nodes[0]!.logPath}`,
    );
  }
}

/**
 * True if the broker's data directory has been deleted since it was formatted. `flotilla dev` does
 * not start such a broker or format it again (see broker-list-file.ts).
 */
function isWiped(node: DevNode): boolean {
  return !existsSync(join(node.dataPath, 'meta.properties'));
}

function missingDataMessage(node: DevNode): string {
  return `${node.dataPath} is gone. With an empty directory, broker ${node.nodeId} would forget what it has acknowledged. The others keep working as long as they are a majority.`;
}

/**
 * Resolves when a majority of the brokers is serving, or when every broker has either started or
 * failed.
 */
function untilMajorityServes(starting: readonly Promise<boolean>[]): Promise<void> {
  return new Promise((resolve) => {
    let serving = 0;
    let settled = 0;
    for (const start of starting) {
      void start.then((serves) => {
        settled += 1;
        if (serves) serving += 1;
        if (serving > starting.length / 2 || settled === starting.length) resolve();
      });
    }
  });
}

function isInSync(topics: readonly TopicDescription[]): boolean {
  return topics.every((topic) =>
    topic.partitions.every((one) => one.inSyncReplicas.length === one.replicas.length),
  );
}
