/**
 * The shards on other threads, as the host sees them. It passes on what other brokers and the shards say to each other, and
 * does for the shards what a broker does once: votes, directories, the reserve.
 */
import type { NodeId } from '../../model/ids.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Thread, Threads } from '../../platform/threads.ts';
import type { LogSettings } from '../../storage/log.ts';
import type { BrokerFiles } from '../broker-files.ts';
import type { BeatItem } from '../heartbeats.ts';
import type { HostOptions, PartitionSpec } from '../host-options.ts';
import type { PeerItem } from '../peer-item.ts';
import type { Peers } from '../peers.ts';
import type { Shard, ShardItem } from '../shard.ts';
import { JoinedBeats, type BeatWays } from './joined-beats.ts';
import { Line, type Remote } from './line.ts';
import type {
  CallsToHost,
  CallsToShard,
  Conditions,
  ReplicaSummary,
  ShardReport,
} from './shard-calls.ts';
import { shardNumberOf } from './shard-number.ts';
import { soleOwner } from './sole-owner.ts';
import { SplitBeats } from './split-beats.ts';
import type { ShardStart } from './thread-shard.ts';

export interface OtherShardsModules {
  readonly threads: Threads;
  readonly logger: Logger;
  readonly host: Shard & { readonly peers: Peers };
  readonly opened: BrokerFiles;
  /** Hands an item to the host's own replicas. */
  readonly received: (from: NodeId, item: ShardItem) => void;
  /** A shard needs every tick. */
  readonly wake: () => void;
}

interface OtherShard {
  readonly number: number;
  readonly thread: Thread;
  readonly line: Line;
  readonly calls: Remote<CallsToShard>;
  /** For each broker, the lost connections that the shard has not heard of yet. */
  readonly unseen: Map<NodeId, number>;
  isBusy: boolean;
  silentBeats: number;
  filesObstacle: string | undefined;
}

interface Placed {
  readonly shard: OtherShard;
  settings: LogSettings;
  summary: ReplicaSummary | undefined;
}

/** The other partitions would go on, and the broker would look alive. */
const SILENT_MS_MAX = 30_000;

export class OtherShards {
  private readonly options: HostOptions;
  private readonly modules: OtherShardsModules;
  private readonly shards: OtherShard[] = [];
  private readonly placed = new Map<PartitionKey, Placed>();
  private readonly ways: BeatWays;
  private readonly beatsTo: JoinedBeats;
  private readonly beatsFrom = new Map<NodeId, SplitBeats>();
  /** As the shards were told. */
  private readonly connected = new Set<NodeId>();
  private readonly ownerOf = (id: PartitionId) => this.placed.get(partitionKey(id))?.shard;
  private toldConditions = '';

  constructor(options: HostOptions, modules: OtherShardsModules) {
    this.options = options;
    this.modules = modules;
    this.ways = {
      toPeer: (to, item) => modules.host.peers.send(to, item),
      toShard: (number, from, item) => {
        if (number === 0) modules.received(from, item);
        else this.shards[number - 1]!.calls.tell('received', from, item);
      },
    };
    this.beatsTo = new JoinedBeats(1 + options.shards!, this.ways);
  }

  /** `begin` has the thread start its shard. If one fails, those that have started are left for `stop`. */
  async start(begin: (line: Line, start: ShardStart) => Promise<void>): Promise<void> {
    const { options } = this;
    const starts = Array.from({ length: options.shards! }, async (_, at) => {
      const shard = this.connect(at + 1);
      try {
        await begin(shard.line, { number: shard.number, options, conditions: this.conditions });
        return shard;
      } catch (error) {
        await shard.thread.end();
        throw error;
      }
    });
    for (const start of await Promise.allSettled(starts)) {
      if (start.status === 'fulfilled') this.shards.push(start.value);
    }
    await Promise.all(starts);
    this.modules.opened.reserve.onFull(() => this.tellConditions());
  }

  /** The number of the shard that has the partition or is to get it, unless the partition has a state machine. */
  numberOf(id: PartitionId): number {
    return this.shardOf(id).number;
  }

  /** Whether the partition was given to a shard, even if that could not open it. */
  has(key: PartitionKey): boolean {
    return this.placed.has(key);
  }

  summaryOf(key: PartitionKey): ReplicaSummary | undefined {
    return this.placed.get(key)?.summary;
  }

  get isBusy(): boolean {
    return this.shards.some(({ isBusy }) => isBusy);
  }

  get filesObstacle(): string | undefined {
    return this.shards.find(({ filesObstacle }) => filesObstacle !== undefined)?.filesObstacle;
  }

  /** Before the host's own tick. */
  tick(ticks: number, isHeartbeatDue: boolean): void {
    if (isHeartbeatDue) this.heartbeat();
    for (const { calls, isBusy } of this.shards) {
      if (isHeartbeatDue || isBusy) calls.tell('tick', ticks, isHeartbeatDue);
    }
  }

  /** For a list or an answer of a shard. The host is shard 0. */
  sendBeats(number: number, to: NodeId, item: BeatItem): void {
    if (item.kind === 'beats') this.beatsTo.add(number, to, item);
    else this.beatsFrom.get(to)?.answered(number, item);
  }

  ownBeatsSent(): void {
    this.beatsTo.done(0);
  }

  received(from: NodeId, item: ShardItem): void {
    if (item.kind === 'beat-answer') return this.beatsTo.answered(from, item);
    if (item.kind === 'beats') return this.beatsOf(from).received(item);
    const placed = this.placed.get(partitionKey(item.id));
    // Until a partition opens, nobody here knows whether it has a state machine. Both keep its early messages.
    if (placed === undefined) this.modules.received(from, item);
    if (placed === undefined && this.isOwn(item.id)) return;
    const { line, calls } = placed?.shard ?? this.shardOf(item.id);
    if (!line.isFull) calls.tell('received', from, item);
  }

  /** True if the frame has nothing but Raft messages for one shard, which gets it as it is. */
  passesOn(from: NodeId, frame: Uint8Array): boolean {
    const shard = soleOwner(frame, this.ownerOf);
    if (shard !== undefined && !shard.line.isFull) shard.calls.tell('receivedFrame', from, frame);
    return shard !== undefined;
  }

  peerOpened(peer: NodeId): void {
    this.connected.add(peer);
    for (const { calls } of this.shards) calls.tell('peerOpened', peer);
  }

  peerClosed(peer: NodeId): void {
    this.connected.delete(peer);
    this.beatsTo.disconnected(peer);
    this.beatsFrom.delete(peer);
    for (const { calls, unseen } of this.shards) {
      unseen.set(peer, (unseen.get(peer) ?? 0) + 1);
      calls.tell('peerClosed', peer);
    }
  }

  addReplica(spec: PartitionSpec): Promise<void> {
    const shard = this.shardOf(spec.id);
    this.placed.set(partitionKey(spec.id), { shard, settings: spec.settings, summary: undefined });
    this.tellConditions();
    return shard.calls.ask('addReplica', spec);
  }

  configure(key: PartitionKey, settings: LogSettings): void {
    const placed = this.placed.get(key);
    // Each change of the metadata configures all partitions, and most keep the same object.
    if (placed === undefined || placed.settings === settings) return;
    placed.settings = settings;
    placed.shard.calls.tell('configure', key, settings);
  }

  async closeReplica(id: PartitionId): Promise<void> {
    const key = partitionKey(id);
    await this.placed.get(key)?.shard.calls.ask('closeReplica', id);
    this.placed.delete(key);
    this.modules.host.failures.elsewhere(key, undefined);
  }

  /** The partitions that the shards' journals have something of, although they are not open. */
  async unopened(): Promise<readonly PartitionId[]> {
    return (await Promise.all(this.shards.map(({ calls }) => calls.ask('unopened')))).flat();
  }

  forget(id: PartitionId): Promise<void> {
    return this.shardOf(id).calls.ask('forget', id);
  }

  async resign(msMax: number): Promise<void> {
    await Promise.all(this.shards.map(({ calls }) => calls.ask('resign', msMax)));
  }

  async stop(): Promise<void> {
    const stops = this.shards.map(async ({ calls, line, thread }) => {
      try {
        await calls.ask('stop');
      } finally {
        line.close();
        await thread.end();
      }
    });
    await Promise.allSettled(stops);
    await Promise.all(stops);
  }

  private shardOf(id: PartitionId): OtherShard {
    const known = this.placed.get(partitionKey(id))?.shard;
    return known ?? this.shards[shardNumberOf(id, this.options.shards!) - 1]!;
  }

  private isOwn(id: PartitionId): boolean {
    return this.modules.host.replica(partitionKey(id)) !== undefined;
  }

  private beatsOf(from: NodeId): SplitBeats {
    let beats = this.beatsFrom.get(from);
    if (beats === undefined) {
      beats = new SplitBeats(from, this.ways, (id) => (this.isOwn(id) ? 0 : this.numberOf(id)));
      this.beatsFrom.set(from, beats);
    }
    return beats;
  }

  private heartbeat(): void {
    const heartbeatMs = this.options.tickMs * this.options.heartbeatTicks;
    // The link to a removed broker ends without a word.
    for (const peer of this.connected) {
      if (!this.modules.host.peers.isConnected(peer)) this.peerClosed(peer);
    }
    this.beatsTo.begin();
    this.tellConditions();
    for (const shard of this.shards) {
      shard.silentBeats += 1;
      if (shard.silentBeats * heartbeatMs <= SILENT_MS_MAX) continue;
      this.modules.threads.fail(`thread ${shard.number} has not answered for ${SILENT_MS_MAX} ms`);
    }
  }

  private get conditions(): Conditions {
    const { reserve, files } = this.modules.opened;
    const { hasGaps, usesJournal } = files;
    const { hasLostGuide } = this.modules.host;
    return { diskObstacle: reserve.obstacle, hasLostGuide, hasGaps, usesJournal };
  }

  private tellConditions(): void {
    const { conditions } = this;
    const text = JSON.stringify(conditions);
    if (text === this.toldConditions) return;
    this.toldConditions = text;
    for (const { calls } of this.shards) calls.tell('conditions', conditions);
  }

  private connect(number: number): OtherShard {
    const thread = this.modules.threads.start(number);
    const line = new Line(thread.channel);
    const shard: OtherShard = {
      ...{ number, thread, line, calls: line.to(), unseen: new Map() },
      ...{ isBusy: false, silentBeats: 0, filesObstacle: undefined },
    };
    line.serve(this.callsOf(shard));
    return shard;
  }

  private callsOf(shard: OtherShard): CallsToHost {
    const { host, opened, wake, logger } = this.modules;
    const { files, hardState, reserve } = opened;
    return {
      send: (to, item) => this.send(shard, to, item),
      sendFrame: (to, frame) => {
        if (!hasUnseenLoss(shard, to)) host.peers.sendEncoded(to, frame);
      },
      malformed: (from, reason) => {
        if (!hasUnseenLoss(shard, from)) host.peers.refuseFrame(from, reason);
      },
      sawClosed: (peer) => void shard.unseen.set(peer, shard.unseen.get(peer)! - 1),
      forward: (...request) => host.peers.forward(...request),
      learn: (row) => {
        // A leader whose connection has closed meanwhile would stay in the table.
        const isGone = row.leader !== undefined && hasUnseenLoss(shard, row.leader);
        host.leadership.learn(isGone ? { ...row, leader: undefined } : row);
      },
      disown: (key, leader) => {
        // The host has disowned other brokers itself, and may have heard them since.
        if (leader === this.options.self.nodeId) host.leadership.disown(key, leader);
      },
      busy: (isBusy) => {
        shard.isBusy = isBusy;
        if (isBusy) wake();
      },
      report: (report) => this.reported(shard, report),
      summary: (key, summary) => this.summarized(key, summary),
      prepare: async (spec) => {
        const own = logger.child({ partition: `${spec.topic}/${spec.id.partition}` });
        const place = await files.prepareElsewhere(spec, own);
        return place && { place, hardState: hardState.read(partitionKey(spec.id)) };
      },
      mark: (replica) => files.mark(replica),
      vote: (key, state) => hardState.write(key, state),
      lends: (bytes) => reserve.lends(bytes),
      giveUpReserve: () => reserve.giveUp(),
    };
  }

  private send(shard: OtherShard, to: NodeId, item: PeerItem): void {
    if (hasUnseenLoss(shard, to)) return;
    if (item.kind === 'beats' || item.kind === 'beat-answer')
      this.sendBeats(shard.number, to, item);
    else this.modules.host.peers.send(to, item);
  }

  private reported(shard: OtherShard, { hasSynced, filesObstacle }: ShardReport): void {
    shard.silentBeats = 0;
    shard.filesObstacle = filesObstacle;
    if (hasSynced) this.modules.opened.timeMarks.written();
    this.beatsTo.done(shard.number);
  }

  private summarized(key: PartitionKey, summary: ReplicaSummary): void {
    const placed = this.placed.get(key);
    if (placed === undefined) return;
    placed.summary = summary;
    const { obstacle: reason, isLost } = summary;
    this.modules.host.failures.elsewhere(
      key,
      reason === undefined ? undefined : { reason, isLost },
    );
  }
}

/** What the shard says then is about a connection that is gone, and is lost with it. */
function hasUnseenLoss({ unseen }: OtherShard, peer: NodeId): boolean {
  return (unseen.get(peer) ?? 0) > 0;
}
