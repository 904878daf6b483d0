/**
 * A broker that was away, or has just joined, may not know the brokers that lead its cluster now. But they know it, and
 * call it. It accepts them as guests, so that their metadata reaches it and names them. Then the guest's connection ends,
 * and an ordinary link follows.
 *
 * In Raft, a server follows a leader and grants a vote whatever its own configuration says. But the answers of a guest
 * never count: it could be anybody with the id of the cluster. And whoever hears a leader needs no guest.
 */
import type { QueueLength } from '../../base/queue-length.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { PeerItem } from '../wire/peer-item.ts';
import type { PeerLink } from './peer-link.ts';

/** The partition that names the brokers of the cluster, and whom this broker follows there. */
export interface Guide {
  readonly id: PartitionId;
  readonly leader: NodeId | undefined;
}

export interface UnknownPeersModules {
  readonly clock: Clock;
  readonly makeLink: (unknownPeer: NodeId) => PeerLink;
  /** Undefined while this broker has no replica of that partition. */
  readonly guide: () => Guide | undefined;
}

const UNKNOWN_PEERS_MAX = 8;
/** Enough for an election. A guest that leads may stay until this broker knows it. */
const STAY_MS_MAX = 10_000;

export class UnknownPeers {
  private readonly modules: UnknownPeersModules;
  private readonly links = new Map<NodeId, PeerLink>();
  private readonly timers = new Map<NodeId, Timer>();

  constructor(modules: UnknownPeersModules) {
    this.modules = modules;
  }

  mayCome(unknownPeer: NodeId): boolean {
    const guide = this.modules.guide();
    if (guide === undefined) return false;
    if (guide.leader !== undefined && guide.leader !== unknownPeer) return false;
    return this.links.has(unknownPeer) || this.links.size < UNKNOWN_PEERS_MAX;
  }

  get(unknownPeer: NodeId): PeerLink | undefined {
    return this.links.get(unknownPeer);
  }

  /** The link for a guest that may come. */
  welcome(unknownPeer: NodeId): PeerLink {
    const known = this.links.get(unknownPeer);
    if (known !== undefined) return known;
    const link = this.modules.makeLink(unknownPeer);
    this.links.set(unknownPeer, link);
    this.lookAfter(unknownPeer);
    return link;
  }

  end(unknownPeer: NodeId): void {
    this.timers.get(unknownPeer)?.cancel();
    this.timers.delete(unknownPeer);
    this.links.get(unknownPeer)?.stop();
    this.links.delete(unknownPeer);
  }

  stop(): void {
    for (const unknownPeer of [...this.links.keys()]) this.end(unknownPeer);
  }

  beat(silentBeatsMax: number): void {
    for (const link of this.links.values()) link.beat(silentBeatsMax);
  }

  queueLengths(): QueueLength[] {
    return [...this.links.values()].map((link) => link.queueLength);
  }

  /** Whether a guest may say this. */
  mayBring(item: PeerItem): boolean {
    // A beat counts only from the leader that a replica follows already.
    if (item.kind === 'beats') return true;
    // What they are pieces of is asked about again.
    if (item.kind === 'piece') return true;
    const guide = this.modules.guide();
    if (item.kind !== 'raft' || guide === undefined) return false;
    const { kind } = item.message;
    const isQuestion =
      kind === 'append-entries' || kind === 'install-snapshot' || kind === 'request-vote';
    return isQuestion && partitionKey(item.id) === partitionKey(guide.id);
  }

  private lookAfter(unknownPeer: NodeId): void {
    const timer = this.modules.clock.setTimer(STAY_MS_MAX, () => {
      if (this.modules.guide()?.leader === unknownPeer) this.lookAfter(unknownPeer);
      else this.end(unknownPeer);
    });
    this.timers.set(unknownPeer, timer);
  }
}
