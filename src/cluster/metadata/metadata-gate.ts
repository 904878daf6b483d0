/**
 * Decides whether this broker may answer clients from its copy of the metadata.
 *
 * A broker that has caught up and hears from the controller is current, at no cost. One that does
 * not hear from it asks its peers how far their metadata is committed, until it has caught up again.
 * Time alone never closes the gate. A lease would stop all clients whenever there is no controller,
 * although nothing can change then.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { isAtOrBefore, position, type Position } from '../../model/log-position.ts';
import { METADATA_TOPIC, partitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { RemoteBroker } from '../remote-broker.ts';
import { MetadataCatchUp, type MetadataCatchUpModules } from './metadata-catch-up.ts';
import { METADATA_PARTITION } from './metadata-partition.ts';
import { withNext } from '../../model/problem.ts';

export type MetadataStatus =
  | 'current'
  /** It has not caught up since its start, so it has nothing, or only its last snapshot. */
  | 'starting'
  /** A peer has changes that this broker lacks. */
  | 'behind'
  /** It cannot tell whether the majority is down, or is making changes without it. */
  | 'cut-off';

/** What a peer has responded since this broker lost the controller. */
type PeerStatus = 'has-controller' | 'no-controller' | 'silent';

const REASONS = {
  starting: 'has not received the cluster metadata since it started',
  behind: 'has missed changes to the cluster metadata',
  'cut-off': 'cannot reach a majority of the brokers, so its cluster metadata may be out of date',
} as const;
const ADVICE = 'try another broker, or check the cluster with: npx flotilla cluster health';

const CHECK_MS = 250;
/** A new controller rejects a catch-up until its term start is committed. */
const RETRY_MS = 25;
/** Every new connection causes a check. With more peers, each is asked at most once per CHECK_MS. */
const EAGER_PEERS_MAX = 8;
const METADATA_KEY = partitionKey(METADATA_PARTITION);

type Modules = MetadataCatchUpModules & { readonly logger: Logger };

export class MetadataGate {
  /** Stored rather than computed, because every permission check reads it. */
  status: MetadataStatus = 'starting';
  private readonly self: NodeId;
  private readonly modules: Modules;
  private readonly metadataCatchUp: MetadataCatchUp;
  /** Defined from the start, or from losing the controller, until the next catch-up. */
  private doubt: Doubt | undefined = new Doubt();
  private readonly listeners = new Set<() => void>();
  private isCatchingUp = false;
  private timer: Timer | undefined;

  constructor(self: NodeId, leaderWaitMs: number, modules: Modules) {
    this.self = self;
    this.modules = modules;
    this.metadataCatchUp = new MetadataCatchUp(self, leaderWaitMs, modules);
  }

  start(): void {
    const { host } = this.modules;
    this.timer = this.modules.clock.setTimer(0, () => this.check());
    host.onPeerChange(() => this.checkAfter(0));
    host.leadership.onChange(({ id }) => {
      if (this.doubt && id.topicId === METADATA_PARTITION.topicId) this.checkAfter(0);
    });
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** True if the metadata is known to be incomplete, so nothing may be answered from it. */
  get isClosed(): boolean {
    return this.status === 'starting' || this.status === 'behind';
  }

  onClosedChange(listener: () => void): void {
    this.listeners.add(listener);
  }

  /** True if no broker within reach could have a controller. This can also hold while starting. */
  get isCutOff(): boolean {
    const peers = this.doubt?.peers;
    if (peers === undefined || [...peers.values()].includes('has-controller')) return false;
    const voters = this.replica?.raft.configuration.voters ?? [];
    return 2 * voters.filter(({ nodeId }) => this.hears(nodeId)).length <= voters.length;
  }

  /** Says why the metadata is not current. Undefined if it is. */
  get reason(): string | undefined {
    return this.status === 'current' ? undefined : `Broker ${this.self} ${REASONS[this.status]}`;
  }

  /**
   * The retriable error that replaces a final one, such as an unknown topic or a denied permission.
   * Undefined if the metadata is current.
   */
  error(advice = ADVICE): BrokerError | undefined {
    const { reason } = this;
    if (reason === undefined) return undefined;
    return new BrokerError('LEADER_NOT_AVAILABLE', withNext(reason, advice));
  }

  /** A peer that has reconnected counts only once it has said how new its metadata is. */
  hears(broker: NodeId): boolean {
    const isConnected = this.modules.host.peers.isConnected(broker);
    return isConnected && this.doubt?.peers.get(broker) !== 'silent';
  }

  /**
   * True if these replicas could commit a write although their topic was deleted. That takes a
   * majority of brokers that are behind, because the others would have closed their replicas.
   */
  couldCommitAlone(replicas: readonly NodeId[]): boolean {
    const isBehind = (id: NodeId): boolean =>
      id === this.self || this.doubt?.peers.get(id) === 'no-controller';
    return 2 * replicas.filter(isBehind).length > replicas.length;
  }

  /** Resolves when the metadata has everything that was committed before the call. */
  async catchUp(): Promise<void> {
    const { doubt } = this;
    await this.metadataCatchUp.run();
    if (doubt === undefined || doubt !== this.doubt) return;
    this.doubt = undefined;
    this.become('current');
  }

  private get replica(): Replica | undefined {
    return this.modules.host.replica(METADATA_KEY);
  }

  private get hearsController(): boolean {
    const { replica } = this;
    return replica !== undefined && replica.role !== 'failed' && replica.raft.hasLeaderContact;
  }

  private checkAfter(ms: number): void {
    if (this.timer === undefined) return;
    this.timer.cancel();
    this.timer = this.modules.clock.setTimer(ms, () => this.check());
  }

  private check(): void {
    this.checkAfter(CHECK_MS);
    const { host, lookup } = this.modules;
    if (!this.hearsController) this.doubt ??= new Doubt();
    const { doubt } = this;
    if (doubt === undefined) return;
    const hasController = lookup.known(METADATA_PARTITION) !== undefined;
    if (hasController && !host.hasMetadataReplicaFailed) void this.tryCatchUp();
    for (const peer of host.peers.ids) {
      if (host.peers.isConnected(peer)) void this.ask(peer, doubt);
      else doubt.peers.set(peer, 'silent');
    }
    this.update(doubt);
  }

  private async tryCatchUp(): Promise<void> {
    if (this.isCatchingUp) return;
    this.isCatchingUp = true;
    await this.catchUp().catch(() => this.checkAfter(RETRY_MS));
    this.isCatchingUp = false;
  }

  private async ask(peer: NodeId, doubt: Doubt): Promise<void> {
    const { clock, host } = this.modules;
    const isRecent = clock.monotonic() - (doubt.askedAtMs.get(peer) ?? -Infinity) < CHECK_MS;
    const isKnown = isRecent && doubt.peers.get(peer) !== 'silent';
    if (doubt.asked.has(peer) || (isKnown && host.peers.ids.length > EAGER_PEERS_MAX)) return;
    doubt.asked.add(peer);
    doubt.askedAtMs.set(peer, clock.monotonic());
    const state = await new RemoteBroker(host.peers, peer, 0)
      .describeReplica({ topic: METADATA_TOPIC, partition: 0 })
      .catch(() => undefined);
    doubt.asked.delete(peer);
    doubt.logEnds.set(peer, state && position(...state.logEnd));
    if (state === undefined || state.role === 'failed') doubt.peers.set(peer, 'silent');
    else if (state.leader === undefined) doubt.peers.set(peer, 'no-controller');
    else {
      doubt.peers.set(peer, 'has-controller');
      // After an ordinary election, a peer is only a heartbeat ahead.
      if (this.status !== 'current' || !this.hearsController)
        doubt.committed = Math.max(doubt.committed, state.highWatermark);
    }
    this.update(doubt);
  }

  private update(doubt: Doubt): void {
    if (doubt !== this.doubt || this.status === 'starting') return;
    doubt.applied = this.replica?.applied?.nextOffset ?? doubt.applied;
    if (this.isCutOff && !this.blocksChanges(doubt)) this.become('cut-off');
    else this.become(doubt.applied < doubt.committed ? 'behind' : 'current');
  }

  /**
   * True if this broker hears half of the voters, without which nothing is committed. It must have
   * applied all of their entries, because the other half may know that the last one is committed.
   */
  private blocksChanges({ logEnds }: Doubt): boolean {
    const { replica } = this;
    const applied = replica?.applied;
    if (replica === undefined || replica.role === 'failed' || applied === undefined) return false;
    const { configuration, lastPosition } = replica.raft;
    const level = configuration.voters.filter(({ nodeId }) => {
      const end = nodeId === this.self ? lastPosition : logEnds.get(nodeId);
      return end !== undefined && this.hears(nodeId) && isAtOrBefore(end, applied);
    });
    return level.length > 0 && 2 * level.length >= configuration.voters.length;
  }

  private become(status: MetadataStatus): void {
    const { status: before, isClosed: wasClosed } = this;
    this.status = status;
    if (wasClosed !== this.isClosed) for (const listener of this.listeners) listener();
    if (before === status || before === 'starting') return;
    if (status === 'current') this.modules.logger.info('metadata-current', {});
    else this.modules.logger.warn('metadata-not-current', { reason: this.reason });
  }
}

class Doubt {
  readonly peers = new Map<NodeId, PeerStatus>();
  readonly logEnds = new Map<NodeId, Position | undefined>();
  readonly asked = new Set<NodeId>();
  readonly askedAtMs = new Map<NodeId, number>();
  /** The highest offset that a peer with a controller has reported as committed. */
  committed = 0;
  /** Remembered, because a failed replica is closed while its log is reopened. */
  applied = 0;
}
