/**
 * Runs all Raft groups of a process. It provides ticks, messaging over one link per pair of
 * brokers, disk access and the leadership table. The host knows about partitions but not topics;
 * `broker/` tells it which partitions exist.
 */
import { invariant } from '../base/invariant.ts';
import type { QueueLength } from '../base/queue-length.ts';
import type { NodeId, Uuid } from '../model/ids.ts';
import type { Position } from '../model/log-position.ts';
import { generationOf } from '../model/replica-generation.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../model/topic-partition.ts';
import { sleep } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';
import type { Disk } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import type { Network } from '../platform/network.ts';
import type { Random } from '../platform/random.ts';
import { UnsyncedBacklog } from '../partition/unsynced-backlog.ts';
import { Replica, type ReplicaObserver } from '../partition/replica.ts';
import type { RepairEntries } from '../partition/repair-entries.ts';
import type { ReplicaWatcher } from '../partition/replica-options.ts';
import { successorOf } from '../partition/successor.ts';
import { EndOfTurnQueue } from '../partition/end-of-turn-queue.ts';
import type { Input } from '../raft/input-events.ts';
import type { HardStateStore } from '../storage/hard-state.ts';
import { LogDamage, type LogSettings } from '../storage/log.ts';
import type { SlabUsage } from '../storage/memory/slab-pool.ts';
import type { DescriptorRetryDisk } from '../storage/disk/descriptor-retry-disk.ts';
import type { ReservedSpace } from '../storage/disk/reserved-space.ts';
import { openBrokerFiles, type BrokerFiles } from './files/open-broker-storage.ts';
import { CompactionPoller, type Placement } from './compaction-poller.ts';
import { FailedReplicas } from './failed-replicas.ts';
import type { Refusal } from './peers/handshake.ts';
import type { MetadataView } from './peers/unknown-peers.ts';
import { IdleHeartbeats } from './idle-heartbeats.ts';
import { MessageTap } from './message-tap.ts';
import { EarlyMessages } from './early-messages.ts';
import type { HostOptions, PartitionSpec } from './multi-raft-options.ts';
import { LeadershipTable, leadershipOf, type Leadership } from './leadership-table.ts';
import { deliver } from './deliver-raft-message.ts';
import { raftItem, type PartitionItem, type RaftItem } from './wire/peer-item.ts';
import { PeerConnections } from './peers/peer-connections.ts';
import type { ReplicaFiles, ReplicaName } from './files/replica-files.ts';
import type { OpenedLog } from './replica-log-factory.ts';
import { replicaOptions } from './derive-replica-options.ts';
import { ReplicaReopener } from './replica-reopener.ts';
import { Ticker } from './ticker.ts';
import type { StartHistoryUpdater } from './files/start-history-updater.ts';
import type { RemoteLog } from '../partition/remote-log.ts';

export type { HostLimits, HostOptions, PartitionSpec } from './multi-raft-options.ts';

export interface MultiRaftHostModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly network: Network;
  readonly logger: Logger;
  readonly observer: ReplicaObserver & { synced(seconds: number): void };
  readonly watcher?: ReplicaWatcher<Replica> | undefined;
}

/**
 * A peer connection is closed after this many election timeouts without a byte. By then, the peer's
 * partitions have new leaders, and the requests that were forwarded to it should be retried there.
 */
const SILENT_ELECTIONS_MAX = 2;
/** Short election timeouts must not close a connection before TCP has resent a lost packet. */
const SILENT_MS_MIN = 1500;
/**
 * If a broker's replica of the metadata partition has failed, the broker multiplies the election
 * timeouts of its other replicas by this factor. Other brokers then start elections first. So this
 * broker normally becomes a partition's leader only if no other replica has all of the records.
 */
const ELECTION_TIMEOUT_FACTOR = 4;
/**
 * How often idle log caches are released. A log that receives no entries for two such intervals
 * releases its cache.
 */
const CACHE_IDLE_MS = 10_000;
const CLEAN_ENDS_MS = 5000;
/**
 * How long a broker that is shutting down waits for a free file descriptor if it has run out of
 * them.
 */
const STOP_TIMEOUT_MS = 5000;

/**
 * The maximum number of partitions whose leadership is announced in one message, because the frame
 * header has a size limit.
 */
const ROWS_MAX = 10_000;

export class MultiRaftHost {
  readonly leadership = new LeadershipTable();
  readonly peers: PeerConnections;
  /** Captures the Raft messages that this broker sends, for users who are watching a partition. */
  readonly messages: MessageTap;
  /**
   * Fetches log entries from the replicas on other brokers, to repair a damaged range of a local
   * log.
   */
  fetchFromOtherReplicas: (replica: Replica, gathered: RepairEntries) => Promise<void> = () =>
    Promise.reject(new Error('no request handler is set yet'));
  /**
   * Returns the archived part of a replica's log, if it has one. Set by the broker layer, which
   * knows which topics are tiered.
   */
  remoteLogOf: (replica: Replica) => RemoteLog | undefined = () => undefined;
  /** The assigned replicas of each partition. Set by the broker layer, if there is one. */
  placement: Placement = { replicasOf: () => [], caughtUp: () => Promise.resolve() };
  private readonly options: HostOptions;
  private readonly modules: MultiRaftHostModules;
  private readonly disk: DescriptorRetryDisk;
  private readonly hardState: HardStateStore;
  private readonly files: ReplicaFiles;
  private readonly reserve: ReservedSpace;
  private readonly replicas = new Map<PartitionKey, Replica>();
  readonly failures = new FailedReplicas(this.replicas);
  readonly reopening: ReplicaReopener;
  readonly setAside: BrokerFiles['setAside'];
  private readonly early = new EarlyMessages();
  private readonly heartbeats: IdleHeartbeats;
  private readonly cleanEnds: CompactionPoller;
  private readonly backlog: UnsyncedBacklog;
  private readonly turn = new EndOfTurnQueue();
  private readonly peerListeners = new Set<() => void>();
  private readonly marks: StartHistoryUpdater;
  /**
   * Resolves with the reason when this broker must no longer take part in the cluster. By then it
   * has stopped talking to other brokers, and the caller must stop it.
   */
  readonly excluded: Promise<Refusal>;
  private readonly ticker: Ticker;
  private heartbeatsSoFar = 0;
  private readonly syncs: BrokerFiles['syncs'];
  private syncsAtHeartbeat = 0;
  private stopped = false;

  private constructor(options: HostOptions, modules: MultiRaftHostModules, opened: BrokerFiles) {
    this.options = options;
    this.modules = modules;
    this.disk = opened.disk;
    this.reopening = new ReplicaReopener({
      ...modules,
      hardState: opened.hardState,
      failures: this.failures,
      open: (spec, applied) => this.addReplica(spec, applied),
      close: (failed) => this.closeFailed(failed),
    });
    this.hardState = opened.hardState;
    this.marks = opened.timeMarks;
    this.syncs = opened.syncs;
    this.files = opened.files;
    this.setAside = opened.setAside;
    this.reserve = opened.reserve;
    this.messages = new MessageTap(modules.clock, options.self.nodeId, (key) =>
      this.replicas.get(key)?.wake(),
    );
    const { peerBufferedBytesMax, peerFrameBytesMax, peerWholeBytesMax } = options.limits;
    const { forwardedMax, tunnelsMax } = options.limits;
    this.ticker = new Ticker(options, {
      clock: modules.clock,
      tick: (isHeartbeatDue) => this.tick(isHeartbeatDue),
      isBusy: () => this.heartbeats.hasAwake,
    });
    this.backlog = new UnsyncedBacklog(options.limits.unsyncedBytesMax);
    this.heartbeats = new IdleHeartbeats(options, {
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
    this.cleanEnds = new CompactionPoller(this.cleanEndsMs, {
      ...modules,
      replicas: () => this.replicas.values(),
      replica: (key) => this.replicas.get(key),
      placement: () => this.placement,
      isConnected: (peer) => this.peers.isConnected(peer),
      send: (to, item) => this.peers.send(to, item),
    });
    const { clusterId, formatId } = options;
    const sinceMs = Math.floor(modules.clock.now());
    const { promise, resolve: exclude } = Promise.withResolvers<Refusal>();
    this.excluded = promise;
    this.peers = new PeerConnections(
      {
        self: { ...options.self, clusterId, formatId, sinceMs },
        bufferedBytesMax: peerBufferedBytesMax,
        frameBytesMax: peerFrameBytesMax,
        ...(peerWholeBytesMax === undefined ? {} : { wholeBytesMax: peerWholeBytesMax }),
        forwardedMax,
        tunnelsMax,
      },
      {
        ...modules,
        identities: opened.identities,
        removed: opened.removed,
        starts: opened.starts,
        received: (from, item) => this.received(from, item),
        opened: (peer) => this.peerOpened(peer),
        closed: (peer) => this.peerClosed(peer),
        entriesLost: (peer) => this.stepAwake({ kind: 'entries-lost', peer }),
        metadataPartition: () => this.metadataPartition(),
        excluded: exclude,
      },
    );
  }

  private get cleanEndsMs(): number {
    return this.options.limits.cleanEndsMs ?? CLEAN_ENDS_MS;
  }

  private metadataPartition(): MetadataView | undefined {
    const id = this.options.metadataPartition;
    const replica = id && this.replicas.get(partitionKey(id));
    return replica && { id: replica.options.id, leader: replica.raft.leader };
  }

  /**
   * Opens the broker-wide files and starts listening. Ticks start with `run`, once the first
   * partitions are open.
   */
  static async start(options: HostOptions, modules: MultiRaftHostModules): Promise<MultiRaftHost> {
    const opened = await openBrokerFiles(options, modules);
    const host = new MultiRaftHost(options, modules, opened);
    // When the disk becomes full, wake the idle replicas. Otherwise they would not notice that they
    // cannot accept records, and would not hand over leadership.
    opened.reserve.onFull(() => {
      for (const replica of host.allReplicas()) replica.wake();
    });
    await host.peers.listen(options.listen);
    return host;
  }

  run(): void {
    if (this.peers.removal.excludeIfRemoved()) return;
    if (!this.stopped) this.ticker.start();
    this.marks.run(this.peers);
  }

  /** Calls the listener when a peer connects or disconnects. */
  onPeerChange(listener: () => void): void {
    this.peerListeners.add(listener);
  }

  /** Upgrades the data directory to this format if it is older. */
  raiseFormat(version: number): void {
    this.files.raiseFormat(version);
  }

  /** Durably rejects these brokers. */
  async fence(lost: readonly NodeId[], survivors: readonly NodeId[]): Promise<void> {
    await this.peers.removal.fence(lost, survivors);
  }

  get slabs(): SlabUsage {
    return this.files.slabs;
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

  /** The reason why no replica on this broker can vote anymore, or undefined if they can. */
  get votesFault(): string | undefined {
    return this.hardState.fault;
  }

  /** The reason why no file can be opened at the moment, or undefined if files can be opened. */
  get filesBlocker(): string | undefined {
    return this.disk.obstacle;
  }

  /**
   * If the disk is full, a message that explains why this broker accepts no records. Undefined if
   * the disk has space.
   */
  get diskBlocker(): string | undefined {
    return this.reserve.obstacle;
  }

  /** The reason why votes cannot be stored at the moment, or undefined if they can. */
  get votesBlocker(): string | undefined {
    return this.hardState.obstacle;
  }

  /**
   * Opens and recovers the log and starts the replica. Returns undefined if the log is damaged (see
   * `failures`), or if the partition was deleted or this replica was removed from it.
   */
  async addReplica(spec: PartitionSpec, applied?: Position): Promise<Replica | undefined> {
    const key = partitionKey(spec.id);
    invariant(!this.replicas.has(key), 'a broker has one open replica of a partition');
    this.reopening.opening(spec);
    if (this.files.isGone(spec)) return undefined;
    const name = `${spec.topic}/${spec.id.partition}`;
    const generation = generationOf((spec.self ?? this.options.self).directoryId);
    const logger = this.modules.logger.child({ partition: name });
    const opened = await this.openLog(spec, logger);
    if (opened === undefined) return undefined;
    const { log, producers } = opened;
    const draw = (min: number, max: number): number =>
      this.modules.random.integer(min, max) *
      (this.hasMetadataReplicaFailed ? ELECTION_TIMEOUT_FACTOR : 1);
    const replica = new Replica(replicaOptions(this.options, { spec, name, draw }), {
      log,
      // The metadata partition is exempt from the limit on unsynced bytes. When the disk is full,
      // the other partitions can use up that limit. A metadata record that frees space, such as a
      // topic deletion, must still get through.
      ...(this.isMetadataPartition(key) ? {} : { backlog: this.backlog }),
      logger,
      turn: this.turn,
      hardState: this.hardState,
      clock: this.modules.clock,
      observer: this.modules.observer,
      send: (to, message) => {
        this.messages.sent(key, to, message, this.peers.isConnected(to));
        this.peers.send(to, raftItem(spec.id, message, generation));
      },
      entryBudgetOf: (to) => this.peers.entryBudgetOf(to),
      sendIdleHeartbeat: (to, term, commitIndex) => {
        const message = { kind: 'beat', term, commitIndex } as const;
        this.messages.sent(key, to, message, this.peers.isConnected(to));
        this.heartbeats.add(to, key, { id: spec.id, term, commitIndex });
      },
      fetchFromOtherReplicas: (gathered) => this.fetchFromOtherReplicas(replica, gathered),
      setAside: (from, term) => this.setAside.add(spec, log, from, term),
      remoteLogOf: (own) => this.remoteLogOf(own),
      logFailed: () => this.reopening.logFailed(replica),
      applied,
      leadershipChanged: (changed) => this.leadershipChanged(changed),
      inSyncOfTerm: (term) => this.leadership.inSyncOfTerm(key, term),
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
   * Closes a partition of a deleted topic and deletes its files. `metadataEnd` is the end of the
   * metadata log when the broker learned of the deletion.
   */
  async removeReplica(
    spec: Pick<PartitionSpec, 'id' | 'topic'>,
    metadataEnd: number,
  ): Promise<void> {
    this.leadership.forget(partitionKey(spec.id));
    await this.close(spec.id);
    await this.files.addTombstones(spec, metadataEnd);
  }

  /** Removes this broker's replica of a partition that has been reassigned to other brokers. */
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
    await replica?.stop({ willBeDeleted: true });
    if (replica !== undefined) this.modules.watcher?.removed?.(replica);
  }

  /**
   * Finds leftover replicas, which are still on disk from before a restart but are no longer
   * assigned to this broker. `wanted` lists the broker's assigned partitions, and must come from
   * up-to-date metadata.
   */
  replicasLeft(
    wanted: ReadonlyMap<PartitionKey, PartitionSpec>,
    mentionEnd: (topicId: Uuid) => number,
  ): Promise<readonly ReplicaName[]> {
    const { replicas, failures } = this;
    const isKnown = (key: PartitionKey): boolean =>
      replicas.has(key) || failures.ofOpening(key) !== undefined;
    return this.files.findLeft(wanted, { isKnown, isOpen: (key) => replicas.has(key) }, mentionEnd);
  }

  /**
   * Forgets the deleted partitions that the metadata log no longer mentions. They are remembered
   * only so that a replay of that log does not reopen them.
   *
   * `start` and `end` are the start and end offsets of the metadata log.
   */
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
      await sleep(this.modules.clock, this.options.tickMs);
  }

  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    this.ticker.stop();
    this.marks.stop();
    // Close the peer connections before the replicas. That frees file descriptors, which the rest
    // of a clean shutdown needs.
    const stopTimer = this.modules.clock.setTimer(STOP_TIMEOUT_MS, () => this.disk.giveUp());
    await this.peers.stop();
    await this.reopening.stop();
    await Promise.all([...this.replicas.values()].map((replica) => replica.stop()));
    await this.files.close();
    await this.hardState.close();
    await this.reserve.close();
    stopTimer.cancel();
  }

  private leadsAny(): boolean {
    for (const replica of this.replicas.values()) if (replica.isLeader) return true;
    return false;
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

  /**
   * True if the metadata replica has failed, so this broker is running on the metadata it had at
   * that time.
   */
  get hasMetadataReplicaFailed(): boolean {
    const { metadataPartition } = this.options;
    if (metadataPartition === undefined) return false;
    const key = partitionKey(metadataPartition);
    const fault = this.failures.ofOpening(key) ?? this.replicas.get(key)?.faultReason;
    return fault !== undefined;
  }

  private isMetadataPartition(key: PartitionKey): boolean {
    const { metadataPartition } = this.options;
    return metadataPartition !== undefined && partitionKey(metadataPartition) === key;
  }

  private tick(isHeartbeatDue: boolean): void {
    if (isHeartbeatDue) this.beat();
    this.backlog.measure(this.heartbeats.awake);
    this.heartbeats.tick(isHeartbeatDue);
  }

  private beat(): void {
    const { tickMs, heartbeatTicks, electionTicksMax } = this.options;
    const silentTicks = Math.max(SILENT_ELECTIONS_MAX * electionTicksMax, SILENT_MS_MIN / tickMs);
    this.peers.beat(Math.ceil(silentTicks / heartbeatTicks), tickMs * heartbeatTicks);
    for (const peer of this.peers.delayed()) this.stepAwake({ kind: 'peer-delayed', peer });
    if (this.syncs.count !== this.syncsAtHeartbeat) this.stepAwake({ kind: 'disk-responded' });
    this.syncsAtHeartbeat = this.syncs.count;
    this.heartbeatsSoFar += 1;
    const isTime = (everyMs: number): boolean =>
      this.heartbeatsSoFar % Math.ceil(everyMs / (tickMs * heartbeatTicks)) === 0;
    if (isTime(CACHE_IDLE_MS)) this.files.releaseIdleCaches();
    if (isTime(this.cleanEndsMs)) this.cleanEnds.tick();
  }

  private stepAwake(input: Input): void {
    for (const replica of this.heartbeats.awake) replica.step(input);
  }

  private received(from: NodeId, item: PartitionItem): void {
    if (item.kind === 'leadership') {
      for (const row of item.rows) {
        if (row.leader === undefined) this.leadership.steppedDown(from, row);
        else this.leadership.learn(row);
      }
      return;
    }
    if (item.kind === 'start-mark') return this.marks.received(from, item.mark);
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
   * Starts an election if this broker is the partition's preferred leader, knows of no current
   * leader, and can reach a majority. This saves a new topic or a starting cluster from waiting for
   * an election timeout.
   *
   * The partition might already have a leader that this broker has not heard from yet. PreVote
   * protects that leader from being disrupted.
   */
  private campaignIfPreferred(replica: Replica): void {
    const { raft } = replica;
    const { voters } = raft.configuration;
    if (this.hasMetadataReplicaFailed) return;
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
    if (!replica.isLeader) this.announceStepDown(replica);
    const row = leadershipOf(replica);
    this.leadership.learn(row);
    if (replica.isLeader) this.peers.broadcast({ kind: 'leadership', rows: [row] });
  }

  /**
   * Without this, the other brokers would name this one until the partition has a new leader, which
   * may be never. The row has the term that ended.
   */
  private announceStepDown({ key, raft }: Replica): void {
    const { nodeId: self } = this.options.self;
    const known = this.leadership.get(key);
    if (known?.leader !== self) return;
    // A leader that a reassignment removes has asked its successor to campaign.
    const isRemoved = !raft.configuration.voters.some(({ nodeId }) => nodeId === self);
    const isHandover = raft.currentTerm > known.term || isRemoved;
    const row: Leadership = {
      ...known,
      leader: undefined,
      inSync: [],
      ...(isHandover && { isHandover }),
    };
    this.leadership.steppedDown(self, row);
    this.peers.broadcast({ kind: 'leadership', rows: [row] });
  }
}
