/**
 * The operations that a test can perform on a cluster: inject faults, wait for leaders, and advance
 * time. They work for brokers on the real clock (test-cluster.ts) and on a virtual one
 * (simulated-cluster.ts).
 */
import { changeQuotas } from '../broker/admin-operations/change-quotas.ts';
import {
  connect,
  connectAny,
  type FlotillaConnection,
} from '../client/connection/node-connection.ts';
import { Kafka } from '../client/node/kafka.ts';
import type { KafkaConfig } from '../client/types/config.ts';
import type { Clock } from '../platform/clock.ts';
import { sleep } from '../platform/timers.ts';
import { clientClock } from './client-clock.ts';
import { clusterClock, type ClusterClock } from './cluster-clock.ts';
import { millisecondsOf, type Duration } from './parse-duration.ts';
import { rejectUnknownOptions } from './reject-unknown-options.ts';
import {
  describe,
  hasLeaders,
  leaderOf,
  reachesMajority,
  type View,
} from './find-partition-leaders.ts';
import { TestingError } from './api-misuse-error.ts';
import { until } from './poll-until.ts';
import type { Links, Slot } from './fault-injection-interfaces.ts';
import { knownOptions, PLAIN } from '../model/option-checker.ts';

/**
 * `both` blocks traffic in both directions. `a-to-b` blocks only traffic from the first side to the
 * second.
 */
export type Direction = 'both' | 'a-to-b';

export interface CrashOptions {
  /**
   * If true, the crash keeps only part of the unsynced data: some sectors and some new directory
   * entries survive, and others do not. By default, all unsynced data is lost.
   *
   * An in-memory disk syncs immediately, so call `slowDisk` first to have unsynced data at the time
   * of the crash.
   */
  readonly tornWrite?: boolean;
}

const CRASH_OPTIONS = knownOptions<CrashOptions>('crash', { tornWrite: PLAIN });

/** Null removes a limit. */
export interface QuotaOptions {
  /** Default: each client id that has no quota of its own. */
  readonly clientId?: string;
  readonly producer_byte_rate?: number | null;
  readonly consumer_byte_rate?: number | null;
  readonly request_percentage?: number | null;
}

const QUOTA_OPTIONS = knownOptions<QuotaOptions>('setQuota', {
  clientId: PLAIN,
  producer_byte_rate: PLAIN,
  consumer_byte_rate: PLAIN,
  request_percentage: PLAIN,
});

export interface ClientOptions {
  /** Connects to this broker. Default: any running broker. */
  readonly broker?: number;
  /** The name under which this client appears in the broker's log. */
  readonly clientName?: string;
  /**
   * How long to wait for a response. If a request has its own wait time, such as a fetch's maximum
   * wait, that time is added.
   */
  readonly requestTimeoutMs?: Duration;
}

const CLIENT_OPTIONS = knownOptions<ClientOptions>(
  'client',
  { broker: PLAIN, clientName: PLAIN, requestTimeoutMs: PLAIN },
  // The other options of `connect` are passed on.
  { ignored: ['sasl', 'getToken', 'signal', 'silenceMsMax', 'clock', 'createSocket'] },
);

/**
 * The settings that a test cluster passes to every client that it creates, such as the clock to
 * use.
 */
export type ClientEnvironment = Pick<KafkaConfig, 'clock' | 'random' | 'createSocket' | 'logLevel'>;

/** @internal */
export interface ControlsModules {
  readonly slots: readonly Slot[];
  readonly links: Links;
  /** The clock for timeouts while waiting for the cluster. */
  readonly waitingClock: Clock;
  /** The clock of the brokers and of the clients from `kafka()`. */
  readonly clock: Clock;
}

const WAIT_MS_MAX = 10_000;
/**
 * How far to advance the clock so that brokers check for expired offsets. It is one second more
 * than the default of `offsets.retention.check.interval.ms`.
 */
const EXPIRY_CHECK_MS = 601_000;
/** In several steps, because each lets the event loop turn, however slow the machine is. */
const SETTLE_STEPS = 10;
const SETTLE_STEP_MS = 2;

export abstract class ClusterControls {
  /**
   * The clock that the brokers and clients use. The application under test can use it too. Call
   * `advance` to move it forward.
   */
  readonly clock: ClusterClock;
  private readonly allSlots: readonly Slot[];
  private readonly links: Links;
  private readonly view: View;
  private readonly waitingClock: Clock;
  private readonly connections = new Set<FlotillaConnection>();
  private jumpedMs = 0;

  /** @internal */
  constructor({ slots, links, waitingClock, clock }: ControlsModules) {
    this.allSlots = slots;
    this.links = links;
    this.view = { slots, links };
    this.waitingClock = waitingClock;
    this.clock = clusterClock(clock);
  }

  /** The URLs of all brokers, including those that are down. */
  get urls(): readonly string[] {
    return this.allSlots.map(({ url }) => url);
  }

  /** The URL of the first running broker. */
  get url(): string {
    return this.runningUrls()[0]!;
  }

  /**
   * Creates a client with kafkajs's API that knows all brokers. Disconnect its producers, consumers and admins before
   * the cluster ends.
   */
  kafka(config: Partial<KafkaConfig> = {}): Kafka {
    this.assertAlive();
    const environment = this.clientEnvironment();
    const clock = clientClock(environment.clock!, () => this.jumpedMs);
    return new Kafka({ brokers: this.urls, ...environment, clock, ...config });
  }

  /** Opens a low-level WebSocket protocol connection. It is closed when the cluster ends. */
  async client({ broker, ...options }: ClientOptions = {}): Promise<FlotillaConnection> {
    this.assertAlive();
    rejectUnknownOptions(CLIENT_OPTIONS, options);
    const { clock, createSocket } = this.clientEnvironment();
    const world = {
      ...(clock === undefined ? {} : { clock }),
      ...(createSocket === undefined ? {} : { createSocket }),
    };
    const connection =
      broker === undefined
        ? await connectAny(this.runningUrls(), { ...world, ...options })
        : await connect(this.slot(broker).url, { ...world, ...options });
    this.connections.add(connection);
    void connection.closed.then(() => this.connections.delete(connection));
    return connection;
  }

  /**
   * Like kill -9: the broker sends no notifications and flushes nothing, and its connections are
   * cut. After a restart, it still has everything that it had written.
   */
  async kill(id: number): Promise<void> {
    await this.slot(id).kill();
  }

  /**
   * Like a power failure of the broker's machine: unsynced writes are lost. Not available with
   * storage `disk`.
   */
  async crash(id: number, options: CrashOptions = {}): Promise<void> {
    rejectUnknownOptions(CRASH_OPTIONS, options);
    const { tornWrite = false } = options;
    await this.slot(id).crash(
      tornWrite ? { data: 'torn', entries: 'mixed' } : { data: 'synced', entries: 'synced' },
    );
  }

  /**
   * Adds `ms` to each sync of the broker's disk. Pass 0 to restore normal speed.
   *
   * A leader steps down if a sync takes as long as the election timeout while its followers' disks
   * are much faster. If all disks are slow, the leaders stay.
   */
  slowDisk(id: number, ms: number): void {
    this.slot(id).syncDelayMs = millisecondsOf(ms);
  }

  /**
   * Sets quotas on each broker, like `flotilla quota set`. Limits that are not named stay as they
   * are. The change needs a controller.
   */
  async setQuota(options: QuotaOptions): Promise<void> {
    rejectUnknownOptions(QUOTA_OPTIONS, options);
    const { clientId = null, ...limits } = options;
    const connection = await this.client();
    try {
      await connection.ask(changeQuotas, [{ clientId, limits }]);
    } finally {
      await connection.close();
    }
  }

  /** Cuts the leader of this partition off from all other brokers. Returns its id. */
  async isolateLeader(topic: string, partition = 0): Promise<number> {
    const leader = await this.leaderOf(topic, partition);
    const others = this.allSlots.map(({ id }) => id).filter((id) => id !== leader);
    this.partition(leader, others);
    return leader;
  }

  /**
   * Moves time forward for all brokers and for the clients from `kafka()`, for example
   * `advance('7d')`.
   *
   * The clock jumps, as it does when a machine wakes from sleep. Work that became due during the
   * skipped time then runs once, so a retention that is set deletes old records. Group members
   * have sent no heartbeats in that time, so they are removed from their groups and rejoin.
   */
  async advance(duration: Duration): Promise<void> {
    this.assertAlive();
    const totalMs = Math.ceil(millisecondsOf(duration));
    const startMs = this.waitingClock.monotonic();
    // In whole milliseconds, because records take their timestamps from the clock.
    const leftMs = (): number =>
      Math.max(totalMs - Math.floor(this.waitingClock.monotonic() - startMs), 0);
    // Let requests reach the brokers first. A job that has just finished would otherwise lose its
    // lock while its result is on the way, and run again.
    for (let step = 0; step < SETTLE_STEPS && leftMs() >= SETTLE_STEP_MS; step += 1) {
      await sleep(this.waitingClock, SETTLE_STEP_MS);
    }
    const ms = leftMs();
    const lastMs = Math.min(ms, EXPIRY_CHECK_MS);
    // Advance the clock in two steps, so that each broker checks for expired offsets twice. The
    // first check after a large clock jump only logs a warning. The second check deletes the
    // offsets.
    if (ms > lastMs) await this.jump(ms - lastMs);
    await this.jump(lastMs);
  }

  private jump(ms: number): Promise<void> {
    this.jumpedMs += ms;
    return this.passTime(ms);
  }

  /**
   * Like SIGTERM: the broker hands over its leaderships, completes its requests and closes its
   * connections.
   */
  async stop(id: number): Promise<void> {
    await this.slot(id).stop();
  }

  /**
   * Starts the broker again, on the same ports and with the data on its disk. Resolves when it has
   * rejoined the cluster, or immediately if too few other brokers are running for that.
   */
  async restart(id: number): Promise<void> {
    const slot = this.slot(id);
    await slot.start();
    const all = this.allSlots.map((broker) => broker.id);
    const hasJoined = await until(this.waitingClock, WAIT_MS_MAX, async () => {
      if (!slot.isRunning || !reachesMajority(this.view, id, all)) return true;
      return (await isInformed(slot)) ? true : undefined;
    });
    if (hasJoined === true) return;
    throw new TestingError(
      `Broker ${id} did not find the cluster within ${WAIT_MS_MAX / 1000} s; call heal() if a partition keeps it out, or look at the lines that "log" gets.`,
    );
  }

  /**
   * Cuts the connections between the brokers in `a` and the brokers in `b`. Clients still reach all
   * of them.
   */
  partition(
    a: number | readonly number[],
    b: number | readonly number[],
    direction: Direction = 'both',
  ): void {
    const [these, those] = [this.idsOf(a), this.idsOf(b)];
    const inBoth = these.find((id) => those.includes(id));
    if (inBoth !== undefined) {
      throw new TestingError(
        `Broker ${inBoth} cannot be cut off from itself; name it on one side of partition().`,
      );
    }
    for (const from of these) {
      for (const to of those) {
        this.links.cut(from, to);
        if (direction === 'both') this.links.cut(to, from);
      }
    }
  }

  /** Heals all network partitions. Messages that were held back are delivered. */
  heal(): void {
    this.assertAlive();
    this.links.heal();
  }

  /**
   * Returns the partition's leader, provided that it can reach a majority. After a broker was
   * killed or the network was partitioned, waits for a new leader.
   */
  async leaderOf(topic: string, partition = 0): Promise<number> {
    this.assertAlive();
    const leader = await until(this.waitingClock, WAIT_MS_MAX, async () => {
      const description = await describe(this.view, topic);
      if (description === undefined) return undefined;
      const count = description.partitions.length;
      if (partition >= count || partition < 0) {
        throw new TestingError(
          `Topic "${topic}" has partitions 0 to ${count - 1}; ask for one of these.`,
        );
      }
      return leaderOf(this.view, description, partition);
    });
    if (leader !== undefined) return leader;
    throw this.timeoutError(`${topic}/${partition} has no leader`);
  }

  /**
   * Resolves when every partition of these topics has a leader, and all brokers that are not cut
   * off know that leader. Default: all topics.
   */
  async ready(...topics: string[]): Promise<void> {
    this.assertAlive();
    const isReady = await until(this.waitingClock, WAIT_MS_MAX, async () => {
      const names = topics.length === 0 ? await this.topicNames() : topics;
      for (const name of names) if (!(await hasLeaders(this.view, name))) return undefined;
      return true;
    });
    if (isReady !== true) throw this.timeoutError('Not every partition has a leader');
  }

  private async topicNames(): Promise<string[]> {
    for (const slot of this.allSlots) {
      if (!(await isInformed(slot))) continue;
      const topics = (await slot.node?.broker.describeTopics()) ?? [];
      return topics.map(({ name }) => name);
    }
    return [];
  }

  private idsOf(ids: number | readonly number[]): readonly number[] {
    return (typeof ids === 'number' ? [ids] : ids).map((id) => this.slot(id).id);
  }

  private slot(id: number): Slot {
    this.assertAlive();
    const slot = this.allSlots.find((one) => one.id === id);
    if (slot !== undefined) return slot;
    throw new TestingError(
      `There is no broker ${id}; this cluster has ${this.allSlots.map((one) => one.id).join(', ')}.`,
    );
  }

  protected abstract clientEnvironment(): ClientEnvironment;

  protected async closeConnections(): Promise<void> {
    await Promise.all([...this.connections].map((connection) => connection.close()));
  }

  private runningUrls(): string[] {
    const urls = this.allSlots.filter(({ isRunning }) => isRunning).map(({ url }) => url);
    if (urls.length === 0) throw new TestingError('No broker is running; restart(1) starts one.');
    return urls;
  }

  /** Throws a TestingError if the test cluster has been shut down. */
  protected abstract assertAlive(): void;

  protected abstract passTime(ms: number): Promise<void>;

  private timeoutError(what: string): TestingError {
    const down = this.allSlots.filter(({ isRunning }) => !isRunning).map(({ id }) => id);
    const because =
      down.length === 0 ? 'all brokers run' : `these brokers are down: ${down.join(', ')}`;
    return new TestingError(
      `${what} after ${WAIT_MS_MAX / 1000} s (${because}); restart brokers or heal() partitions until a majority of its replicas is connected.`,
    );
  }
}

async function isInformed({ node }: Slot): Promise<boolean> {
  if (node === undefined) return false;
  const { controller } = await node.broker.describeCluster();
  return controller !== undefined && node.broker.metadataStatus() === 'current';
}
