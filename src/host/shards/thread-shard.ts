/**
 * A shard on a thread of its own. It has its replicas, their logs and a journal. For all else it calls the host in the main
 * thread, which also sends the ticks: while the main thread stands still no message arrives, and so no timer may run either.
 */
import { withoutMuchElse } from '../../base/without-much-else.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { Disk } from '../../platform/disk.ts';
import { PatientDisk } from '../../storage/patient-disk.ts';
import type { BeatItem } from '../heartbeats.ts';
import type { HostOptions, PartitionSpec } from '../host-options.ts';
import { meansMalformed } from '../malformed.ts';
import { decodePeerFrame } from '../peer-codec.ts';
import type { PeerItem } from '../peer-item.ts';
import { ReplicaLogs } from '../replica-logs.ts';
import {
  Shard,
  STOP_PATIENCE_MS,
  type ShardFiles,
  type ShardItem,
  type ShardLinks,
  type ShardModules,
} from '../shard.ts';
import { journalHome, journalName } from './further-journals.ts';
import { RemoteLeadership, RemoteReserve, RemoteVotes } from './host-parts.ts';
import type { Line, Remote } from './line.ts';
import type { CallsToHost, CallsToShard, Conditions } from './shard-calls.ts';
import { ShardOutbox } from './shard-outbox.ts';
import { Summaries } from './summaries.ts';

export interface ThreadShardModules extends ShardModules {
  readonly disk: Disk;
  readonly line: Line;
}

export interface ShardStart {
  /** From 1 on. */
  readonly number: number;
  /** Those of the host. */
  readonly options: HostOptions;
  readonly conditions: Conditions;
}

interface ThreadShardParts {
  readonly line: Line;
  readonly disk: PatientDisk;
  readonly reserve: RemoteReserve;
  readonly logs: ReplicaLogs;
  readonly hardState: RemoteVotes;
  readonly leadership: RemoteLeadership;
  /** Whether a log has synced since the last call. */
  readonly hasSynced: () => boolean;
}

export class ThreadShard extends Shard {
  readonly peers: ShardLinks = {
    send: (to, item) => this.send(to, item),
    broadcast: (item) => this.connected.forEach((peer) => this.send(peer, item)),
    isConnected: (peer) => peer === this.options.self.nodeId || this.connected.has(peer),
    forward: (...request) => this.host.ask('forward', ...request),
  };
  protected readonly ticker = { ticks: 0, wake: () => this.tellBusy(true) };
  protected readonly files: ShardFiles & { hasGaps: boolean } = {
    hasGaps: false,
    // The host knows, and prepares nothing then.
    isGone: () => false,
    open: async (spec, logger) => {
      const prepared = await this.host.ask('prepare', spec);
      if (prepared === undefined) return undefined;
      this.parts.hardState.know(partitionKey(spec.id), prepared.hardState);
      const mark = (): Promise<void> => this.host.ask('mark', spec);
      return this.parts.logs.open(spec, prepared.place, { logger, mark });
    },
    releaseIdleCaches: () => this.parts.logs.releaseIdleCaches(),
  };
  private readonly parts: ThreadShardParts;
  private readonly host: Remote<CallsToHost>;
  private readonly connected = new Set<NodeId>();
  private readonly outbox: ShardOutbox;
  private readonly summaries: Summaries;
  private readonly openedListeners: ((peer: NodeId) => void)[] = [];
  private readonly heartbeatListeners: (() => void)[] = [];
  private isGuideLost = false;
  private isBusy = false;

  private constructor(options: HostOptions, modules: ShardModules, parts: ThreadShardParts) {
    super(options, modules, parts);
    this.parts = parts;
    this.host = parts.line.to();
    this.outbox = new ShardOutbox(parts.line, options.limits.peerFrameBytesMax);
    this.summaries = new Summaries(this, (...news) => this.host.tell('summary', ...news));
  }

  /** Opens its journal. From then on it answers the host. */
  static async start(start: ShardStart, modules: ThreadShardModules): Promise<ThreadShard> {
    const { line, observer } = modules;
    const options = shareOf(start.options);
    const host = line.to<CallsToHost>();
    const disk = new PatientDisk(modules.disk, modules);
    const reserve = new RemoteReserve(host, disk);
    let hasSynced = false;
    const synced = (seconds: number): void => {
      hasSynced = true;
      observer.synced(seconds);
    };
    const home = journalHome(options.data, journalName(start.number, options.shards!));
    const logs = await ReplicaLogs.open(options, { ...modules, disk, reserve, synced }, home);
    const shard = new ThreadShard(options, modules, {
      ...{ line, disk, reserve, logs },
      ...{ hardState: new RemoteVotes(host), leadership: new RemoteLeadership(host) },
      hasSynced: () => hasSynced && !(hasSynced = false),
    });
    shard.hear(start.conditions);
    line.serve(shard.calls());
    return shard;
  }

  get hasLostGuide(): boolean {
    return this.isGuideLost;
  }

  /** Calls the listener for each new connection to another broker. */
  onOpened(listener: (peer: NodeId) => void): void {
    this.openedListeners.push(listener);
  }

  onHeartbeat(listener: () => void): void {
    this.heartbeatListeners.push(listener);
  }

  protected sendBeats(to: NodeId, item: BeatItem): void {
    this.send(to, item);
  }

  private calls(): CallsToShard {
    const { logs } = this.parts;
    return {
      tick: (ticks, isHeartbeatDue) => this.ticked(ticks, isHeartbeatDue),
      conditions: (conditions) => this.hear(conditions),
      peerOpened: (peer) => {
        this.connected.add(peer);
        this.peerOpened(peer);
        for (const listener of this.openedListeners) listener(peer);
      },
      peerClosed: (peer) => {
        this.connected.delete(peer);
        this.outbox.drop(peer);
        this.host.tell('sawClosed', peer);
        this.peerClosed(peer);
      },
      received: (from, item) => this.received(from, withOwnBatches(item)),
      receivedFrame: (from, frame) => this.receivedFrame(from, withoutMuchElse(frame)),
      addReplica: (spec) => this.add(spec),
      configure: (key, settings) => this.configure(key, settings),
      closeReplica: (id) => this.remove(id),
      unopened: () => logs.journal.unopened,
      forget: (id) => logs.forget(id),
      resign: (msMax) => this.resign(msMax),
      stop: () => this.stop(),
    };
  }

  private send(to: NodeId, item: PeerItem): void {
    if (this.connected.has(to)) this.outbox.send(to, item);
  }

  private receivedFrame(from: NodeId, frame: Uint8Array): void {
    let items: readonly PeerItem[];
    try {
      items = decodePeerFrame(frame);
    } catch (error) {
      if (!meansMalformed(error)) throw error;
      return this.host.tell('malformed', from, error.message);
    }
    for (const item of items) if (item.kind === 'raft') this.received(from, item);
  }

  private tellBusy(isBusy: boolean): void {
    if (isBusy !== this.isBusy) this.host.tell('busy', isBusy);
    this.isBusy = isBusy;
  }

  private ticked(ticks: number, isHeartbeatDue: boolean): void {
    this.ticker.ticks = ticks;
    if (isHeartbeatDue) this.summaries.look(this.heartbeats.awake);
    this.tick(isHeartbeatDue);
    this.tellBusy(this.heartbeats.hasAwake);
    // Behind the lists of beats, which wait for a promise too.
    if (isHeartbeatDue) void Promise.resolve().then(() => this.report());
  }

  private report(): void {
    const { hasSynced, disk } = this.parts;
    this.host.tell('report', { hasSynced: hasSynced(), filesObstacle: disk.obstacle });
    for (const listener of this.heartbeatListeners) listener();
  }

  private hear({ diskObstacle, hasLostGuide, hasGaps, usesJournal }: Conditions): void {
    const { reserve, logs } = this.parts;
    const wasFull = reserve.isFull;
    reserve.obstacle = diskObstacle;
    this.isGuideLost = hasLostGuide;
    this.files.hasGaps = hasGaps;
    if (usesJournal) logs.journal.allow();
    if (reserve.isFull && !wasFull) this.rouseAll();
  }

  private async add(spec: PartitionSpec): Promise<void> {
    const key = partitionKey(spec.id);
    await this.addReplica(spec);
    // The host begins without a summary, also if the last close has failed here.
    this.summaries.forget(key);
    this.summaries.lookAt(key);
  }

  private async remove(id: PartitionId): Promise<void> {
    const key = partitionKey(id);
    await this.close(id);
    this.summaries.forget(key);
    this.leadership.forget(key);
    this.parts.hardState.know(key, undefined);
  }

  private async stop(): Promise<void> {
    const { disk, logs } = this.parts;
    const patience = this.modules.clock.setTimer(STOP_PATIENCE_MS, () => disk.giveUp());
    await this.stopReplicas();
    await logs.journal.close();
    patience.cancel();
  }
}

/** The log's cache counts the bytes of a batch, and would keep alive all of the message that has brought it. */
function withOwnBatches(item: ShardItem): ShardItem {
  if (item.kind !== 'raft' || item.message.kind !== 'append-entries') return item;
  const entries = item.message.entries.map((entry) =>
    entry.kind === 'batch' ? { ...entry, bytes: withoutMuchElse(entry.bytes) } : entry,
  );
  return { ...item, message: { ...item.message, entries } };
}

/** The shards divide what bounds the whole broker, but each has at least what one partition may use. */
function shareOf(options: HostOptions): HostOptions {
  const { limits, shards = 1 } = options;
  const part = (whole: number, least: number): number =>
    Math.min(whole, Math.max(Math.ceil(whole / shards), least));
  return {
    ...options,
    flushConcurrency: part(options.flushConcurrency, 1),
    limits: {
      ...limits,
      unsyncedBytesMax: part(limits.unsyncedBytesMax, limits.uncommittedBytesMax),
      cacheBytesMax: part(limits.cacheBytesMax, limits.tailCacheBytes),
    },
  };
}
