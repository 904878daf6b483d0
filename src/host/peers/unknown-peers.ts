/**
 * Handles connections from unknown peers, which are brokers that are not in this broker's metadata.
 * If this broker was down or has just joined, even the current leaders may be unknown to it. It
 * accepts their connections temporarily, so that it can receive the metadata that lists them. A
 * regular link then replaces each temporary connection.
 *
 * As Raft requires, this broker follows a leader and grants votes even if the sender is not in its
 * configuration. But it never counts responses from an unknown peer, because that peer could be
 * anyone who knows the cluster id. Once this broker follows a metadata leader, it rejects new
 * connections from any other unknown peer. Until then it also answers recovery queries, because
 * the most complete survivor may have joined while this broker was down.
 */
import type { QueueLength } from '../../base/queue-length.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { flotilla } from '../../protocol/generated/peer.js';
import type { PeerItem } from '../wire/peer-item.ts';
import type { PeerLink } from './peer-link.ts';

/** The id of the metadata partition, and its leader as far as this broker knows. */
export interface MetadataView {
  readonly id: PartitionId;
  readonly leader: NodeId | undefined;
}

export interface UnknownPeersModules {
  readonly clock: Clock;
  readonly makeLink: (unknownPeer: NodeId) => PeerLink;
  /**
   * Returns the id of the metadata partition and its current leader, as far as this broker knows.
   * Returns undefined while this broker has no replica of that partition.
   */
  readonly metadataPartition: () => MetadataView | undefined;
}

const UNKNOWN_PEERS_MAX = 8;
/**
 * How long an unknown peer is allowed to stay connected. This is long enough for an election. The
 * limit does not apply to the metadata leader, which stays connected until this broker's metadata
 * lists it.
 */
const CONNECTED_MS_MAX = 10_000;

export class UnknownPeers {
  private readonly modules: UnknownPeersModules;
  private readonly links = new Map<NodeId, PeerLink>();
  private readonly timers = new Map<NodeId, Timer>();
  private lastSeen: { readonly peer: NodeId; readonly atMs: number } | undefined;

  constructor(modules: UnknownPeersModules) {
    this.modules = modules;
  }

  mayCome(unknownPeer: NodeId): boolean {
    const metadataPartition = this.modules.metadataPartition();
    if (metadataPartition === undefined) return false;
    if (metadataPartition.leader !== undefined && metadataPartition.leader !== unknownPeer)
      return false;
    return this.links.has(unknownPeer) || this.links.size < UNKNOWN_PEERS_MAX;
  }

  /** An unknown peer that is connected, or that is probably about to reconnect. */
  get recent(): NodeId | undefined {
    const { peer, atMs = -Infinity } = this.lastSeen ?? {};
    return this.modules.clock.monotonic() - atMs < 2 * CONNECTED_MS_MAX ? peer : undefined;
  }

  get(unknownPeer: NodeId): PeerLink | undefined {
    return this.links.get(unknownPeer);
  }

  /**
   * Returns the link to a peer that is not in this broker's metadata, and creates the link if
   * necessary. The peer must have passed the `mayCome` check.
   */
  welcome(unknownPeer: NodeId): PeerLink {
    this.lastSeen = { peer: unknownPeer, atMs: this.modules.clock.monotonic() };
    const known = this.links.get(unknownPeer);
    if (known !== undefined) return known;
    const link = this.modules.makeLink(unknownPeer);
    this.links.set(unknownPeer, link);
    this.track(unknownPeer);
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

  beat(missedHeartbeatsMax: number): void {
    for (const link of this.links.values()) link.beat(missedHeartbeatsMax);
  }

  queueLengths(): QueueLength[] {
    return [...this.links.values()].map((link) => link.queueLength);
  }

  /**
   * Whether this item (one message of a broker-to-broker frame) is accepted from a peer that is not
   * in this broker's metadata.
   */
  mayBring(item: PeerItem): boolean {
    // The combined heartbeats of idle Raft groups are safe to accept, because a replica ignores
    // such a heartbeat unless it comes from the leader that the replica already follows.
    if (item.kind === 'beats') return true;
    // Pieces of a split frame are accepted, because the reassembled frame goes through this check
    // again.
    if (item.kind === 'piece') return true;
    const metadataPartition = this.modules.metadataPartition();
    if (metadataPartition === undefined) return false;
    if (item.kind === 'request')
      return metadataPartition.leader === undefined && isRecoveryQuery(item.body);
    if (item.kind !== 'raft') return false;
    const { kind } = item.message;
    const isIdentityCheck =
      kind === 'append-entries' || kind === 'install-snapshot' || kind === 'request-vote';
    return isIdentityCheck && partitionKey(item.id) === partitionKey(metadataPartition.id);
  }

  private track(unknownPeer: NodeId): void {
    const timer = this.modules.clock.setTimer(CONNECTED_MS_MAX, () => {
      if (this.modules.metadataPartition()?.leader === unknownPeer) this.track(unknownPeer);
      else this.end(unknownPeer);
    });
    this.timers.set(unknownPeer, timer);
  }
}

function isRecoveryQuery(body: Uint8Array): boolean {
  try {
    return flotilla.peer.v1.ForwardRequest.decode(body).request === 'recovery';
  } catch {
    return false;
  }
}
