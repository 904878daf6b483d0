/**
 * Runs all Raft groups of a process: ticks, messages over one connection per pair of brokers, the disk, and the table
 * of leaders. The host knows partitions and not topics; `broker/` tells it which partitions exist.
 */
import type { QueueLength } from '../base/queue-length.ts';
import type { NodeId } from '../model/ids.ts';
import type { Position } from '../model/position.ts';
import { generationOf } from '../model/replica-generation.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../model/topic-partition.ts';
import type { Clock } from '../platform/clock.ts';
import type { Disk } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import type { Network } from '../platform/network.ts';
import type { Random } from '../platform/random.ts';
import { Backlog } from '../partition/backlog.ts';
import { Replica, type ReplicaObserver } from '../partition/replica.ts';
import type { GatheredEntries } from '../partition/gathered-entries.ts';
import type { ReplicaWatcher } from '../partition/replica-options.ts';
import { successorOf } from '../partition/successor.ts';
import { Turn } from '../partition/turn.ts';
import type { HardStateStore } from '../storage/hard-state.ts';
import { LogDamage, type LogSettings } from '../storage/log.ts';
import type { DescriptorRetryDisk } from '../storage/disk/descriptor-retry-disk.ts';
import type { Reserve } from '../storage/disk/reserve.ts';
import { openBrokerFiles, type BrokerFiles } from './files/broker-files.ts';
import { CleanEnds, type Placement } from './clean-ends.ts';
import { Failures } from './failures.ts';
import type { Refusal } from './peers/handshake.ts';
import type { Guide } from './peers/unknown-peers.ts';
import { Heartbeats } from './heartbeats.ts';
import { MessageTap } from './message-tap.ts';
import { EarlyMessages } from './early-messages.ts';
import type { HostOptions, PartitionSpec } from './host-options.ts';
import { LeadershipTable, leadershipOf } from './leadership-table.ts';
import { deliver } from './deliver.ts';
import { raftItem, type PartitionItem, type RaftItem } from './wire/peer-item.ts';
import { Peers } from './peers/peers.ts';
import type { ReplicaFiles, ReplicaName } from './files/replica-files.ts';
import type { OpenedLog } from './replica-logs.ts';
import { replicaOptions } from './replica-options.ts';
import { Reopening } from './reopening.ts';
import { Ticker } from './ticker.ts';
import type { TimeMarks } from './files/time-marks.ts';

export type { HostLimits, HostOptions, PartitionSpec } from './host-options.ts';

export interface HostModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly network: Network;
  readonly logger: Logger;
  readonly observer: ReplicaObserver & { synced(seconds: number): void };
  readonly watcher?: ReplicaWatcher<Replica> | undefined;
}

/**
 * After so many election time-outs without a word, the connection to a peer is replaced. The time is enough for a large
 * frame on a slow link.
 */
const SILENT_ELECTIONS_MAX = 5;
/** A broker without metadata waits this many times longer before it campaigns, so that others lead unless only it has all records. */
const RELUCTANCE = 4;
/** A log that takes no entries for twice as long keeps none in memory. */
const CACHE_IDLE_MS = 10_000;
const CLEAN_ENDS_MS = 5000;
/** The time that a stopping broker waits for a free file descriptor. */
const STOP_PATIENCE_MS = 5000;

/** Leaderships in one message. The header of a frame has a limit. */
const ROWS_MAX = 10_000;

export class Host {
  readonly leadership = new LeadershipTable();
  readonly peers: Peers;
  /** The Raft messages that this broker sends, for whoever looks at a partition. */
  readonly messages: MessageTap;
  /** Asks other brokers for what a replica here cannot read any more. */
  gatherElsewhere: (replica: Replica, gathered: GatheredEntries) => Promise<void> = () =>
    Promise.reject(new Error('nobody is asked yet'));
  /** Where the replicas of each partition should be, for hosts that have somebody above them who knows. */
  placement: Placement = { replicasOf: () => [], caughtUp: () => Promise.resolve() };
  private readonly options: HostOptions;
  private readonly modules: HostModules;
  private readonly disk: DescriptorRetryDisk;
  private readonly hardState: HardStateStore;
  private readonly files: ReplicaFiles;
  private readonly reserve: Reserve;
  private readonly replicas = new Map<PartitionKey, Replica>();
  readonly failures = new Failures(this.replicas);
  readonly reopening: Reopening;
  private readonly early = new EarlyMessages();
  private readonly heartbeats: Heartbeats;
  private readonly cleanEnds: CleanEnds;
  private readonly backlog: Backlog;
  private readonly turn = new Turn();
  private readonly peerListeners = new Set<() => void>();
  private readonly marks: TimeMarks;
  /**
   * Resolves with the reason when this broker may no longer take part. It no longer talks to other brokers then, and
   * the caller must stop it.
   */
  readonly excluded: Promise<Refusal>;
  private readonly ticker: Ticker;
  private heartbeatsSoFar = 0;
  private stopped = false;

  private constructor(options: HostOptions, modules: HostModules, opened: BrokerFiles) {
    this.options = options;
    this.modules = modules;
    this.disk = opened.disk;
    this.reopening = new Reopening({
      ...modules,
      hardState: opened.hardState,
      failures: this.failures,
      open: (spec, applied) => this.addReplica(spec, applied),
      close: (failed) => this.closeFailed(failed),
    });
    this.hardState = opened.hardState;
    this.marks = opened.timeMarks;
    this.files = opened.files;
    this.reserve = opened.reserve;
    this.messages = new MessageTap(modules.clock, options.self.nodeId, (key) =>
      this.replicas.get(key)?.rouse(),
    );
    const { peerBufferedBytesMax, peerFrameBytesMax, peerWholeBytesMax } = options.limits;
    const { forwardedMax, tunnelsMax } = options.limits;
    this.ticker = new Ticker(options, {
      clock: modules.clock,
      tick: (isHeartbeatDue) => this.tick(isHeartbeatDue),
      isBusy: () => this.heartbeats.hasAwake,
    });
    this.backlog = new Backlog(options.limits.unsyncedBytesMax);
    this.heartbeats = new Heartbeats(options, {
      ticks: () => this.ticker.ticks,
      wake: () => this.ticker.wake(),
      replica: (key) => this.replicas.get(key),
      isWatched: (key) => this.messages.isWatched(key),
      send: (to, item) => this.peers.send(to, item),
      answered: (key, to, term, hasAgreed) => {
        const message = { kind: 'beat-answer', term, hasAgreed } as const;
        this.messages.sent(key, to, message, this.peers.isConnected(to));
      },
    });
    this.cleanEnds = new CleanEnds(this.cleanEndsMs, {
      ...modules,
      replicas: () => this.replicas.values(),
      replica: (key) => this.replicas.get(key),
      placement: () => this.placement,
      isConnected: (peer) => this.peers.isConnected(peer),
      send: (to, item) => this.peers.send(to, item),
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
        received: (from, item) => this.received(from, item),
        opened: (peer) => this.peerOpened(peer),
        closed: (peer) => this.peerClosed(peer),
        guide: () => this.guide(),
        excluded: exclude,
      },
    );
  }

  private get cleanEndsMs(): number {
    return this.options.limits.cleanEndsMs ?? CLEAN_ENDS_MS;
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
    // Those that rest would not notice that they take no more records, and that others should lead.
    opened.reserve.onFull(() => {
      for (const replica of host.allReplicas()) replica.rouse();
    });
    await host.peers.listen(options.listen);
    return host;
  }

  run(): void {
    if (!this.stopped) this.ticker.start();
    this.marks.run(this.peers);
  }

  /** Calls the listener when a peer connects or disconnects. */
  onPeerChange(listener: () => void): void {
    this.peerListeners.add(listener);
  }

  /** Small writes share their syncs from now on. */
  useJournal(): void {
    this.files.useJournal();
  }

  /** The data directory gets this format, if it has an older one, and what needs it begins. */
  raiseFormat(version: number): void {
    this.files.raiseFormat(version);
  }

  /** No version that does not know gaps can come to read the logs here. */
  get hasGaps(): boolean {
    return this.files.hasGaps;
  }

  replica(key: PartitionKey): Replica | undefined {
    return this.replicas.get(key);
  }

  allReplicas(): Iterable<Replica> {
    return this.replicas.values();
  }

  /** The lengths and limits of all queues. */
  queueLengths(): readonly QueueLength[] {
    const ofReplicas = [...this.replicas.values()].flatMap((replica) => replica.queueLengths());
    return [this.early.queueLength, ...this.peers.queueLengths(), ...ofReplicas];
  }

  /** Says why no replica on this broker can vote any more. */
  get votesFault(): string | undefined {
    return this.hardState.fault;
  }

  /** Says why no file can be opened at the moment. */
  get filesBlocker(): string | undefined {
    return this.disk.obstacle;
  }

  /** Says why no partition here takes records: the disk is full. */
  get diskBlocker(): string | undefined {
    return this.reserve.obstacle;
  }

  /** Says why votes have to wait. */
  get votesBlocker(): string | undefined {
    return this.hardState.obstacle;
  }

  /**
   * Opens the log, recovers, and takes part. Undefined when the log is damaged (see `failures`), or when the partition was
   * deleted or this replica left it before.
   */
  async addReplica(spec: PartitionSpec, applied?: Position): Promise<Replica | undefined> {
    const key = partitionKey(spec.id);
    this.reopening.opening(spec);
    if (this.files.isGone(spec)) return undefined;
    const name = `${spec.topic}/${spec.id.partition}`;
    const generation = generationOf((spec.self ?? this.options.self).directoryId);
    const logger = this.modules.logger.child({ partition: name });
    const opened = await this.openLog(spec, logger);
    if (opened === undefined) return undefined;
    const { log, producers } = opened;
    const draw = (min: number, max: number): number =>
      this.modules.random.integer(min, max) * (this.hasLostGuide ? RELUCTANCE : 1);
    const replica = new Replica(replicaOptions(this.options, { spec, name, draw }), {
      log,
      // The guide says what to delete, and on a full disk all else may wait for that.
      ...(this.isGuide(key) ? {} : { backlog: this.backlog }),
      logger,
      turn: this.turn,
      hardState: this.hardState,
      clock: this.modules.clock,
      observer: this.modules.observer,
      send: (to, message) => {
        this.messages.sent(key, to, message, this.peers.isConnected(to));
        this.peers.send(to, raftItem(spec.id, message, generation));
      },
      sendBeat: (to, term, commitIndex) => {
        const message = { kind: 'beat', term, commitIndex } as const;
        this.messages.sent(key, to, message, this.peers.isConnected(to));
        this.heartbeats.add(to, key, { id: spec.id, term, commitIndex });
      },
      gatherElsewhere: (gathered) => this.gatherElsewhere(replica, gathered),
      logFailed: () => this.reopening.logFailed(replica),
      applied,
      leadershipChanged: (changed) => this.leadershipChanged(changed),
      ...(spec.stateMachine === undefined ? {} : { stateMachine: spec.stateMachine }),
      ...(producers === undefined ? {} : { producers }),
      ...(this.modules.watcher === undefined ? {} : { watcher: this.modules.watcher }),
    });
    this.replicas.set(key, replica);
    this.heartbeats.opened(replica);
    this.failures.forget(key);
    for (const { from, item } of this.early.take(key)) this.deliver(replica, from, item);
    spec.opened?.(replica);
    this.campaignIfPreferred(replica);
    return replica;
  }

  configure(key: PartitionKey, settings: LogSettings): void {
    this.reopening.configured(key, settings);
    this.replicas.get(key)?.log.configure(settings);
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
    await this.files.addTombstones(spec, metadataEnd);
  }

  /** The partition goes on without this replica. */
  async leaveReplica(spec: Pick<PartitionSpec, 'id' | 'topic' | 'self'>): Promise<void> {
    await this.close(spec.id);
    await this.files.leave(spec);
  }

  private async closeFailed(replica: Replica): Promise<void> {
    if (this.replicas.get(replica.key) !== replica) return;
    this.heartbeats.closed(replica);
    this.replicas.delete(replica.key);
    await replica.stop();
  }

  /** Closes a replica whose files will be deleted. */
  private async close(id: PartitionId): Promise<void> {
    const key = partitionKey(id);
    await this.reopening.giveUp(key);
    const replica = this.replicas.get(key);
    if (replica !== undefined) this.heartbeats.closed(replica);
    this.replicas.delete(key);
    this.failures.forget(key);
    await replica?.stop({ isDoomed: true });
    if (replica !== undefined) this.modules.watcher?.removed?.(replica);
  }

  /** What an earlier process left of replicas that this broker should not have. The metadata is up to date, and gives it `wanted`. */
  replicasLeft(wanted: ReadonlyMap<PartitionKey, PartitionSpec>): Promise<readonly ReplicaName[]> {
    const { replicas, failures } = this;
    const isKnown = (key: PartitionKey): boolean =>
      replicas.has(key) || failures.ofOpening(key) !== undefined;
    return this.files.findLeft(wanted, { isKnown, isOpen: (key) => replicas.has(key) });
  }

  /** What the metadata no longer speaks of, from `start` to `end` in its offsets, is never opened again. */
  async forgetDeleted(
    { start, end }: { readonly start: number; readonly end: number },
    isDeleted: (id: PartitionId) => boolean,
  ): Promise<void> {
    await this.files.tombstoneRemoved(isDeleted, end);
    await this.files.forgetDeletedBefore(start);
  }

  /** Hands every leadership to a follower that is caught up. Takes at most `msMax`. */
  async resign(msMax: number): Promise<void> {
    let left = 0;
    for (const replica of this.replicas.values()) {
      if (!replica.isLeader) continue;
      const to = successorOf(replica, (peer) => this.peers.isConnected(peer));
      if (to === undefined) continue;
      replica.step({ kind: 'transfer-requested', to });
      left += 1;
    }
    if (left === 0) return;
    const deadline = this.modules.clock.monotonic() + msMax;
    while (this.modules.clock.monotonic() < deadline && this.leadsAny())
      await this.pause(this.options.tickMs);
  }

  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    this.ticker.stop();
    this.marks.stop();
    // The connections that end free descriptors, and without them the stop would not be a clean one.
    const patience = this.modules.clock.setTimer(STOP_PATIENCE_MS, () => this.disk.giveUp());
    await this.peers.stop();
    await this.reopening.stop();
    await Promise.all([...this.replicas.values()].map((replica) => replica.stop()));
    await this.files.close();
    await this.hardState.close();
    await this.reserve.close();
    patience.cancel();
  }

  private leadsAny(): boolean {
    for (const replica of this.replicas.values()) if (replica.isLeader) return true;
    return false;
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.modules.clock.setTimer(ms, resolve);
    });
  }

  private async openLog(spec: PartitionSpec, logger: Logger): Promise<OpenedLog | undefined> {
    try {
      return await this.files.open(spec, logger);
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
      this.failures.notOpened(partitionKey(spec.id), { reason: error.message, isLost: true });
      logger.error('log-damaged', { reason: error.message });
      return undefined;
    }
  }

  /** The replica that names the brokers and partitions has failed, so this broker goes on with what it knew then. */
  get hasLostGuide(): boolean {
    const { guide } = this.options;
    if (guide === undefined) return false;
    const key = partitionKey(guide);
    const fault = this.failures.ofOpening(key) ?? this.replicas.get(key)?.faultReason;
    return fault !== undefined;
  }

  private isGuide(key: PartitionKey): boolean {
    const { guide } = this.options;
    return guide !== undefined && partitionKey(guide) === key;
  }

  private tick(isHeartbeatDue: boolean): void {
    if (isHeartbeatDue) this.beat();
    this.backlog.measure(this.heartbeats.awake);
    this.heartbeats.tick(isHeartbeatDue);
  }

  private beat(): void {
    const { tickMs, heartbeatTicks, electionTicksMax } = this.options;
    this.peers.beat(Math.ceil((SILENT_ELECTIONS_MAX * electionTicksMax) / heartbeatTicks));
    this.heartbeatsSoFar += 1;
    const isTime = (everyMs: number): boolean =>
      this.heartbeatsSoFar % Math.ceil(everyMs / (tickMs * heartbeatTicks)) === 0;
    if (isTime(CACHE_IDLE_MS)) this.files.releaseIdleCaches();
    if (isTime(this.cleanEndsMs)) this.cleanEnds.tick();
  }

  private received(from: NodeId, item: PartitionItem): void {
    if (item.kind === 'leadership') {
      for (const row of item.rows) this.leadership.learn(row);
      return;
    }
    if (item.kind === 'start-mark') return this.marks.heard(from, item.mark);
    if (item.kind === 'clean-end-question') return this.cleanEnds.asked(from, item);
    if (item.kind === 'clean-end-answer') return this.cleanEnds.answered(from, item);
    if (item.kind !== 'raft') return this.heartbeats.received(from, item);
    const key = partitionKey(item.id);
    const replica = this.replicas.get(key);
    if (replica === undefined) this.early.hold(key, { from, item });
    else this.deliver(replica, from, item);
  }

  private deliver(replica: Replica, from: NodeId, item: RaftItem): void {
    this.modules.watcher?.received?.(replica, from, item.message);
    deliver(replica, from, item);
  }

  private peerOpened(peer: NodeId): void {
    this.cleanEnds.connected(peer);
    const rows = [...this.replicas.values()]
      .filter((replica) => replica.isLeader)
      .map(leadershipOf);
    for (let at = 0; at < rows.length; at += ROWS_MAX)
      this.peers.send(peer, { kind: 'leadership', rows: rows.slice(at, at + ROWS_MAX) });
    for (const replica of this.replicas.values()) this.campaignIfPreferred(replica);
    for (const listener of this.peerListeners) listener();
  }

  /**
   * The first replica of a partition without a known leader campaigns as soon as it can reach a majority, so that a new
   * topic and a cluster that starts need not wait for an election time-out. PreVote keeps this from disturbing a
   * leader that only this broker has not heard yet.
   */
  private campaignIfPreferred(replica: Replica): void {
    const { raft } = replica;
    const { voters } = raft.configuration;
    if (this.hasLostGuide) return;
    if (voters[0]?.nodeId !== this.options.self.nodeId) return;
    if (raft.leader !== undefined || raft.role !== 'follower') return;
    const reachable = voters.filter((voter) => this.peers.isConnected(voter.nodeId)).length;
    if (reachable * 2 > voters.length) replica.step({ kind: 'campaign-requested' });
  }

  private peerClosed(peer: NodeId): void {
    for (const row of this.leadership.all()) {
      if (row.leader === peer) this.leadership.disown(partitionKey(row.id), peer);
    }
    for (const replica of this.replicas.values()) replica.step({ kind: 'peer-disconnected', peer });
    this.heartbeats.disconnected(peer);
    this.cleanEnds.disconnected(peer);
    for (const listener of this.peerListeners) listener();
  }

  private leadershipChanged(replica: Replica): void {
    if (this.replicas.get(replica.key) !== replica) return;
    if (replica.role === 'failed') this.modules.watcher?.failed?.(replica);
    const row = leadershipOf(replica);
    this.leadership.learn(row);
    if (!replica.isLeader) {
      // The leader stepped down and there is no successor yet.
      if (row.leader === undefined) this.leadership.disown(replica.key, this.options.self.nodeId);
      return;
    }
    this.peers.broadcast({ kind: 'leadership', rows: [row] });
  }
}
