/**
 * What a broker has once, beside its first shard of Raft groups: the ticks, one connection to each other broker, the
 * votes and the data directory. The host knows partitions and not topics; `broker/` tells it which partitions exist.
 */
import type { QueueLength } from '../base/queue-length.ts';
import type { NodeId } from '../model/ids.ts';
import {
  isOwnTopic,
  partitionKey,
  type PartitionId,
  type PartitionKey,
} from '../model/topic-partition.ts';
import type { Position } from '../model/position.ts';
import type { Replica } from '../partition/replica.ts';
import type { Disk } from '../platform/disk.ts';
import type { Network } from '../platform/network.ts';
import type { Threads } from '../platform/threads.ts';
import type { HardStateStore } from '../storage/hard-state.ts';
import type { LogSettings } from '../storage/log.ts';
import type { PatientDisk } from '../storage/patient-disk.ts';
import type { Reserve } from '../storage/reserve.ts';
import { openBrokerFiles, type BrokerFiles } from './broker-files.ts';
import type { Refusal } from './greeting.ts';
import type { Guide } from './guests.ts';
import type { BeatItem } from './heartbeats.ts';
import type { HostOptions, PartitionSpec } from './host-options.ts';
import { LeadershipTable } from './leadership-table.ts';
import type { PartitionItem } from './peer-item.ts';
import { Peers } from './peers.ts';
import type { ReplicaFiles, ReplicaName } from './replica-files.ts';
import { Shard, STOP_PATIENCE_MS, type ShardModules } from './shard.ts';
import type { Line } from './shards/line.ts';
import { OtherShards } from './shards/other-shards.ts';
import type { ShardStart } from './shards/thread-shard.ts';
import { Ticker } from './ticker.ts';
import type { TimeMarks } from './time-marks.ts';

export type { HostLimits, HostOptions, PartitionSpec } from './host-options.ts';

export interface HostModules extends ShardModules {
  readonly disk: Disk;
  readonly network: Network;
  /** Needed if the options name shards. */
  readonly shards?:
    | {
        readonly threads: Threads;
        /** Has a new thread start its shard. */
        readonly begin: (line: Line, start: ShardStart) => Promise<void>;
      }
    | undefined;
}

/**
 * After so many election time-outs without a word, the connection to a peer is replaced. The time is enough for a large
 * frame on a slow link.
 */
const SILENT_ELECTIONS_MAX = 5;

export class Host extends Shard {
  readonly peers: Peers;
  /** Undefined if this thread runs all partitions. */
  readonly others: OtherShards | undefined;
  private readonly disk: PatientDisk;
  private readonly votes: HardStateStore;
  protected readonly files: ReplicaFiles;
  private readonly reserve: Reserve;
  private readonly marks: TimeMarks;
  /**
   * Resolves with the reason when this broker may no longer take part. It no longer talks to other brokers then, and
   * the caller must stop it.
   */
  readonly excluded: Promise<Refusal>;
  protected readonly ticker: Ticker;
  private stopped = false;

  private constructor(options: HostOptions, modules: HostModules, opened: BrokerFiles) {
    super(options, modules, { hardState: opened.hardState, leadership: new LeadershipTable() });
    this.disk = opened.disk;
    this.votes = opened.hardState;
    this.marks = opened.timeMarks;
    this.files = opened.files;
    this.reserve = opened.reserve;
    const { peerBufferedBytesMax, peerFrameBytesMax, peerWholeBytesMax } = options.limits;
    const { forwardedMax, tunnelsMax } = options.limits;
    this.ticker = new Ticker(options, {
      clock: modules.clock,
      tick: (isHeartbeatDue) => this.tick(isHeartbeatDue),
      isBusy: () => this.heartbeats.hasAwake || this.others?.isBusy === true,
    });
    this.others =
      modules.shards &&
      new OtherShards(options, {
        ...{ threads: modules.shards.threads, logger: modules.logger, host: this, opened },
        received: (from, item) => this.received(from, item),
        wake: () => this.ticker.wake(),
      });
    const { clusterId, formatId } = options;
    const sinceMs = Math.floor(modules.clock.now());
    let exclude!: (refusal: Refusal) => void;
    this.excluded = new Promise((resolve) => (exclude = resolve));
    this.peers = new Peers(
      {
        self: { ...options.self, clusterId, formatId, sinceMs, takesPieces: true },
        bufferedBytesMax: peerBufferedBytesMax,
        frameBytesMax: peerFrameBytesMax,
        ...(peerWholeBytesMax === undefined ? {} : { wholeBytesMax: peerWholeBytesMax }),
        forwardedMax,
        tunnelsMax,
      },
      {
        ...modules,
        identities: opened.identities,
        starts: opened.starts,
        received: (from, item) => this.arrived(from, item),
        passesOn: this.others && ((from, frame) => this.others!.passesOn(from, frame)),
        opened: (peer) => this.peerOpened(peer),
        closed: (peer) => this.peerClosed(peer),
        guide: () => this.guide(),
        excluded: exclude,
      },
    );
  }

  private guide(): Guide | undefined {
    const id = this.options.guide;
    const replica = id && this.replicas.get(partitionKey(id));
    return replica && { id: replica.options.id, leader: replica.raft.leader };
  }

  /** Opens the broker-wide files and listens. Ticks begin with `run`, when the first partitions are there. */
  static async start(options: HostOptions, modules: HostModules): Promise<Host> {
    const opened = await openBrokerFiles(options, modules);
    const host = new Host(options, modules, opened);
    opened.reserve.onFull(() => host.rouseAll());
    if (modules.shards === undefined) await host.peers.listen(options.listen);
    else await host.listenWithShards(modules.shards.begin);
    return host;
  }

  /** Threads that were left running would keep the process alive. */
  private async listenWithShards(begin: Parameters<OtherShards['start']>[0]): Promise<void> {
    try {
      await this.others!.start(begin);
      this.files.further!.ofShards = this.others;
      await this.peers.listen(this.options.listen);
    } catch (error) {
      await this.stop().catch(() => undefined);
      throw error;
    }
  }

  run(): void {
    if (!this.stopped) this.ticker.start();
    this.marks.run(this.peers);
  }

  /** Small writes share their syncs from now on. */
  useJournal(): void {
    this.files.useJournal();
  }

  /** The data directory gets this format, if it has an older one, and what needs it begins. */
  raiseFormat(version: number): void {
    this.files.raiseFormat(version);
  }

  override queueLengths(): readonly QueueLength[] {
    return [...super.queueLengths(), ...this.peers.queueLengths()];
  }

  /** Says why no replica on this broker can vote any more. */
  get votesFault(): string | undefined {
    return this.votes.fault;
  }

  /** Says why no file can be opened at the moment. */
  get filesObstacle(): string | undefined {
    return this.disk.obstacle ?? this.others?.filesObstacle;
  }

  /** Says why no partition here takes records: the disk is full. */
  get diskObstacle(): string | undefined {
    return this.reserve.obstacle;
  }

  /** Says why votes have to wait. */
  get votesObstacle(): string | undefined {
    return this.votes.obstacle;
  }

  /** Whether its log is open, in any shard. */
  isOpen(key: PartitionKey): boolean {
    return this.replicas.has(key) || this.others?.summaryOf(key)?.isOpen === true;
  }

  /** Undefined also for a replica that opens on another thread. */
  override addReplica(spec: PartitionSpec, applied?: Position): Promise<Replica | undefined> {
    const isOwn =
      this.others === undefined || spec.stateMachine !== undefined || isOwnTopic(spec.topic);
    return isOwn ? super.addReplica(spec, applied) : this.addElsewhere(spec);
  }

  /** If this fails, the host tries again. Once the replica is open, its shard does. */
  private async addElsewhere(spec: PartitionSpec): Promise<undefined> {
    this.reopening.opening(spec);
    await this.others!.addReplica(spec);
    this.failures.forget(partitionKey(spec.id));
    return undefined;
  }

  override configure(key: PartitionKey, settings: LogSettings): void {
    super.configure(key, settings);
    this.others?.configure(key, settings);
  }

  protected override async close(id: PartitionId): Promise<void> {
    await super.close(id);
    await this.others?.closeReplica(id);
  }

  override async resign(msMax: number): Promise<void> {
    await Promise.all([super.resign(msMax), this.others?.resign(msMax)]);
  }

  /**
   * For a partition of a deleted topic. Deletes its files too. `metadataEnd` is the end of the metadata log when the
   * broker learned of the deletion.
   */
  async removeReplica(
    spec: Pick<PartitionSpec, 'id' | 'topic'>,
    metadataEnd: number,
  ): Promise<void> {
    this.leadership.forget(partitionKey(spec.id));
    await this.close(spec.id);
    await this.files.bury(spec, metadataEnd);
  }

  /** The partition goes on without this replica. */
  async leaveReplica(spec: Pick<PartitionSpec, 'id' | 'topic' | 'self'>): Promise<void> {
    await this.close(spec.id);
    await this.files.leave(spec);
  }

  /** What an earlier process left of replicas that this broker should not have. The metadata is up to date, and gives it `wanted`. */
  replicasLeft(wanted: ReadonlyMap<PartitionKey, PartitionSpec>): Promise<readonly ReplicaName[]> {
    const { replicas, failures, others } = this;
    const isKnown = (key: PartitionKey): boolean =>
      replicas.has(key) || failures.ofOpening(key) !== undefined || others?.has(key) === true;
    return this.files.findLeft(wanted, { isKnown, isOpen: (key) => this.isOpen(key) });
  }

  /** What the metadata no longer speaks of, from `start` to `end` in its offsets, is never opened again. */
  async forgetDeleted(
    { start, end }: { readonly start: number; readonly end: number },
    isDeleted: (id: PartitionId) => boolean,
  ): Promise<void> {
    await this.files.buryLeft(isDeleted, end);
    await this.files.forgetDeletedBefore(start);
  }

  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    this.ticker.stop();
    this.marks.stop();
    // The connections that end free descriptors, and without them the stop would not be a clean one.
    const patience = this.modules.clock.setTimer(STOP_PATIENCE_MS, () => this.disk.giveUp());
    await this.peers.stop();
    await Promise.all([this.stopReplicas(), this.others?.stop()]);
    await this.files.close();
    await this.votes.close();
    await this.reserve.close();
    patience.cancel();
  }

  get hasLostGuide(): boolean {
    const { guide } = this.options;
    if (guide === undefined) return false;
    const key = partitionKey(guide);
    const fault = this.failures.ofOpening(key) ?? this.replicas.get(key)?.faultReason;
    return fault !== undefined;
  }

  protected override tick(isHeartbeatDue: boolean): void {
    const { others } = this;
    others?.tick(this.ticker.ticks, isHeartbeatDue);
    super.tick(isHeartbeatDue);
    // Behind the lists of beats, which wait for a promise too.
    if (others && isHeartbeatDue) void Promise.resolve().then(() => others.ownBeatsSent());
  }

  protected override peerOpened(peer: NodeId): void {
    this.others?.peerOpened(peer);
    super.peerOpened(peer);
  }

  protected override peerClosed(peer: NodeId): void {
    this.others?.peerClosed(peer);
    super.peerClosed(peer);
  }

  protected override beat(): void {
    const { heartbeatTicks, electionTicksMax } = this.options;
    this.peers.beat(Math.ceil((SILENT_ELECTIONS_MAX * electionTicksMax) / heartbeatTicks));
    super.beat();
  }

  protected sendBeats(to: NodeId, item: BeatItem): void {
    if (this.others === undefined) this.peers.send(to, item);
    else this.others.sendBeats(0, to, item);
  }

  private arrived(from: NodeId, item: PartitionItem): void {
    if (item.kind === 'leadership') {
      for (const row of item.rows) this.leadership.learn(row);
      return;
    }
    if (item.kind === 'start-mark') return this.marks.heard(from, item.mark);
    if (this.others === undefined) this.received(from, item);
    else this.others.received(from, item);
  }
}
