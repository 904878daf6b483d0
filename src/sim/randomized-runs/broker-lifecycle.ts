/**
 * Manages the brokers of a simulation run. They can be killed at any moment, including while they
 * start or stop.
 */
import type { QueueLength } from '../../base/queue-length.ts';
import type { Broker } from '../../broker/broker.ts';
import { earlier, later, type Position } from '../../model/log-position.ts';
import { METADATA_TOPIC, type PartitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { WatchedPartition } from '../checkers/synced-disks.ts';
import { hostOf, type SimCluster } from '../sim-cluster.ts';
import type { PowerCut } from '../disk-tree.ts';
import type { SimRandom } from '../sim-random.ts';
import type { Simulation } from '../simulation.ts';
import type { HostedLog } from './damage-targets.ts';

const METADATA_NAME = `${METADATA_TOPIC}/0`;

export interface HostedPartition {
  readonly id: WatchedPartition;
  readonly brokers: readonly number[];
  readonly from: Position;
  readonly to: Position;
}

/** Callbacks for the outcome of a broker's start. */
export interface BrokerStart {
  up(): void;
  refused(error: unknown): void;
}

type BrokerState = 'up' | 'starting' | 'stopping' | 'down';

export class BrokerLifecycle {
  private readonly simulation: Simulation;
  private readonly cluster: SimCluster;
  private readonly states = new Map<number, BrokerState>();
  /**
   * The incarnation number of each broker. It is used to ignore the completion of a start or stop
   * if the broker was killed in the meantime.
   */
  private readonly lifetimes = new Map<number, number>();
  /**
   * Maps each broker that was powered off or disconnected to the simulated time (in ms) at which it
   * is due to come back.
   */
  private readonly absentUntil = new Map<number, number>();
  private readonly isolated = new Set<number>();
  private readonly suspended = new Set<number>();
  /** Why the last start of a broker failed. No entry if it succeeded. */
  private readonly refusals = new Map<number, unknown>();
  private readonly starting: ((id: number) => BrokerStart) | undefined;

  constructor(simulation: Simulation, cluster: SimCluster, starting?: (id: number) => BrokerStart) {
    this.starting = starting;
    this.simulation = simulation;
    this.cluster = cluster;
    for (const id of cluster.ids) this.states.set(id, 'up');
  }

  get ids(): readonly number[] {
    return this.cluster.ids;
  }

  /** The number of brokers so far, including those that have left. */
  get idsEver(): number {
    return this.states.size;
  }

  isUp(id: number): boolean {
    return this.states.get(id) === 'up' && !this.suspended.has(id);
  }

  /** True if this incarnation of the broker is still running, even if it is suspended. */
  runs(id: number, broker: Broker): boolean {
    return this.states.get(id) === 'up' && this.broker(id) === broker;
  }

  isDown(id: number): boolean {
    return this.states.get(id) === 'down';
  }

  /** Adds a broker to the cluster without starting it. The next call of `startDown` starts it. */
  async admit(id: number, contact: Broker): Promise<void> {
    await this.cluster.admit(id, contact);
    if (!this.states.has(id)) this.states.set(id, 'down');
  }

  /** Marks an id as used, so that it is never assigned again. */
  passOver(id: number): void {
    this.states.set(id, 'down');
  }

  /** Retires a broker that was removed from the cluster: it never starts again. */
  retire(id: number): void {
    if (!this.isDown(id)) this.kill(id, 'process', {});
    this.absentUntil.delete(id);
    this.isolated.delete(id);
    this.cluster.forget(id);
  }

  /**
   * If `ofMetadata` is true, returns whether the broker leads the metadata partition. Otherwise
   * returns whether it leads any other partition.
   */
  leadsAny(id: number, ofMetadata: boolean): boolean {
    const replicas = this.cluster.replicas(id);
    return replicas.some(
      ({ isLeader, options }) => isLeader && (options.name === METADATA_NAME) === ofMetadata,
    );
  }

  get up(): readonly number[] {
    return this.ids.filter((id) => this.isUp(id));
  }

  broker(id: number): Broker {
    return this.cluster.node(id).broker;
  }

  readiness(id: number): readonly string[] {
    return this.cluster.node(id).readiness();
  }

  refusalOf(id: number): unknown {
    return this.refusals.get(id);
  }

  replica(id: number, key: PartitionKey): Replica | undefined {
    return this.isUp(id) ? this.cluster.replica(id, key) : undefined;
  }

  replicas(id: number): readonly Replica[] {
    return this.cluster.replicas(id);
  }

  hostedLogs(id: number): HostedLog[] {
    return this.cluster.replicas(id).map(({ options, raft }) => ({
      id: options.id,
      topic: topicOf(options.name),
      commitIndex: raft.commitIndex,
    }));
  }

  queueLengths(id: number): readonly QueueLength[] {
    return this.cluster.node(id).replicas.queueLengths();
  }

  /**
   * The partitions on the running brokers, each with the highest log start and the lowest commit
   * position among its replicas.
   */
  hostedPartitions(): HostedPartition[] {
    const partitions = new Map<string, HostedPartition>();
    for (const id of this.up) {
      for (const { key, options, raft } of this.cluster.replicas(id)) {
        const topic = topicOf(options.name);
        const known = partitions.get(key);
        partitions.set(key, {
          id: { key, id: options.id, topic },
          brokers: [...(known?.brokers ?? []), id],
          from: later(known?.from ?? raft.base.position, raft.base.position),
          to: earlier(known?.to ?? raft.commitIndex, raft.commitIndex),
        });
      }
    }
    return [...partitions.values()];
  }

  pick(random: SimRandom): Broker | undefined {
    const { up } = this;
    return up.length === 0 ? undefined : this.broker(up[random.integer(0, up.length - 1)]!);
  }

  kill(id: number, kind: 'process' | 'power', cut: PowerCut = {}): void {
    this.nextIncarnation(id);
    this.suspended.delete(id);
    this.states.set(id, 'down');
    this.cluster.kill(id, kind, cut);
  }

  /** Kills these brokers, which come back at new addresses. */
  move(ids: readonly number[]): void {
    for (const id of ids) if (!this.isDown(id)) this.kill(id, 'process');
    this.cluster.move(ids);
  }

  /** Stops a broker for a while, as SIGSTOP and SIGCONT do. */
  suspend(id: number, ms: number): void {
    const lifetime = this.lifetimes.get(id);
    this.suspended.add(id);
    this.simulation.suspendNode(hostOf(id));
    this.simulation.after(ms, () => {
      if (this.lifetimes.get(id) === lifetime) this.resume(id);
    });
  }

  private resume(id: number): void {
    if (this.suspended.delete(id)) this.simulation.resumeNode(hostOf(id));
  }

  startDown(): void {
    for (const id of this.ids) {
      if (this.states.get(id) === 'down' && !this.isAbsent(id)) this.start(id);
    }
  }

  /**
   * Starts a broker. If a disk fault makes the start fail, the broker is killed and can be started
   * again, just as a real process would exit and be restarted.
   */
  start(id: number): void {
    const lifetime = this.nextIncarnation(id);
    const start = this.starting?.(id);
    this.states.set(id, 'starting');
    this.cluster.startBroker(id).then(
      () => {
        if (this.lifetimes.get(id) !== lifetime) return;
        this.states.set(id, 'up');
        this.refusals.delete(id);
        start?.up();
      },
      (error: unknown) => {
        if (this.lifetimes.get(id) !== lifetime) return;
        this.refusals.set(id, error);
        start?.refused(error);
        this.simulation.trace(`${hostOf(id)} did not start: ${String(error)}`);
        this.kill(id, 'process');
      },
    );
  }

  /** Stops a broker gracefully, so that it first transfers its leaderships. */
  stop(id: number): void {
    const lifetime = this.nextIncarnation(id);
    this.states.set(id, 'stopping');
    const ended = (): void => {
      if (this.lifetimes.get(id) === lifetime) this.kill(id, 'process');
    };
    this.cluster.stopBroker(id).then(ended, ended);
  }

  /** Powers a broker off, or cuts it off from all others, for `ms`. */
  takeOffline(id: number, kind: 'off' | 'cut off', ms: number): void {
    this.absentUntil.set(id, this.simulation.now + ms);
    if (kind === 'off') this.kill(id, 'power');
    else {
      this.isolated.add(id);
      this.isolate(id);
    }
  }

  get hasAbsent(): boolean {
    return this.absentUntil.size > 0;
  }

  /**
   * Ends the outages that `takeOffline` started. With 'due', it ends only those whose time is up.
   * Isolated brokers get their network links back, and powered-off brokers can be restarted by
   * `startDown`.
   */
  callBack(all: 'all' | 'due' = 'due'): void {
    if (all === 'all') for (const id of this.suspended) this.resume(id);
    for (const [id, untilMs] of this.absentUntil) {
      if (all === 'due' && this.simulation.now < untilMs) continue;
      this.absentUntil.delete(id);
      if (this.isolated.delete(id)) {
        for (const other of this.ids) {
          if (!this.isolated.has(other)) this.simulation.network.heal(hostOf(id), hostOf(other));
        }
      }
    }
  }

  isolate(id: number): void {
    for (const other of this.ids) {
      if (other !== id) this.simulation.network.partition(hostOf(id), hostOf(other));
    }
  }

  /** Heals the network, except for brokers that are meant to stay cut off for a long time. */
  heal(): void {
    this.simulation.network.heal();
    for (const id of this.isolated) this.isolate(id);
  }

  private isAbsent(id: number): boolean {
    return this.absentUntil.has(id);
  }

  private nextIncarnation(id: number): number {
    const lifetime = (this.lifetimes.get(id) ?? 0) + 1;
    this.lifetimes.set(id, lifetime);
    return lifetime;
  }
}

function topicOf(name: string): string {
  return name.slice(0, name.lastIndexOf('/'));
}
