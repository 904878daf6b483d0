/**
 * Manages this broker's peers: a link to each, their identities, and the requests forwarded to
 * them.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { InvariantViolation } from '../../base/invariant.ts';
import { messageOf } from '../../base/error-message.ts';
import type { QueueLength } from '../../base/queue-length.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import { BrokerError } from '../../model/errors.ts';
import { uuid, type NodeId, type Uuid } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Address, Listener, Network } from '../../platform/network.ts';
import type { Random } from '../../platform/random.ts';
import {
  handshakeAsDialer,
  handshakeAsListener,
  handshakeForBulk,
  handshakeForTunnel,
  HandshakeRejected,
  type HandshakeModules,
  type OtherProtocol,
  type Refusal,
} from './handshake.ts';
import { decodePeerFrame, encodePeerFrame } from '../wire/peer-codec.ts';
import { UnknownPeers, type MetadataView } from './unknown-peers.ts';
import { type Hello } from './handshake-frame-codec.ts';
import type { PeerIdentities } from './peer-identities.ts';
import type { PartitionItem, PeerItem, PeerRequest } from '../wire/peer-item.ts';
import {
  PeerLink,
  type PeerLinkModules,
  type PeerLinkOptions,
  type DialFailure,
} from './peer-link.ts';
import type { Piece } from '../wire/snapshot-chunks.ts';
import { ForwardedRequests } from './forwarded-requests.ts';
import { askAt } from './identity-check.ts';
import { outdatedReason, type StartHistory } from '../files/start-history.ts';
import type { RemovedPeers } from './removed-peers.ts';
import type { Tunnel } from './tunnel.ts';
import { checkDuplicateBroker } from './duplicate-brokers.ts';
import { PeerRemoval } from './peer-removal.ts';
import { Tunnels } from './tunnels.ts';
import { AddressDiscovery } from './address-discovery.ts';

export interface PeerAddress {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
  readonly address: Address;
}

export interface Answer {
  readonly body: Uint8Array;
  readonly payloads: readonly Uint8Array[];
}

/** Handles a request that another broker forwarded. Must not reject. */
export type RequestHandler = (from: NodeId, request: PeerRequest) => Promise<Answer>;

export interface PeerConnectionsOptions {
  readonly self: Hello;
  readonly bufferedBytesMax: number;
  readonly frameBytesMax: number;
  /**
   * The maximum size of a frame that a peer accepts. A link drops a larger frame instead of sending
   * it. By default there is no limit.
   */
  readonly wholeBytesMax?: number;
  readonly forwardedMax: number;
  /**
   * The maximum number of client connections that all other brokers together may tunnel to this
   * one.
   */
  readonly tunnelsMax: number;
}

export interface PeerConnectionsModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Network;
  readonly logger: Logger;
  readonly identities: PeerIdentities;
  readonly removed: RemovedPeers;
  readonly starts: StartHistory;
  /** Called for every item received from a peer, except forwarded requests and their responses. */
  readonly received: (from: NodeId, item: PartitionItem) => void;
  readonly opened: (peer: NodeId) => void;
  readonly closed: (peer: NodeId) => void;
  readonly entriesLost: PeerLinkModules['entriesLost'];
  /**
   * Returns this broker's view of the metadata partition, which decides whether an unknown peer is
   * accepted (unknown-peers.ts).
   */
  readonly metadataPartition: () => MetadataView | undefined;
  /**
   * Called when this broker must no longer take part in the cluster. It has already stopped talking
   * to its peers.
   */
  readonly excluded: (refusal: Refusal) => void;
}

const SHOWN_REFUSALS_MAX = 100;
const NONCE_BYTES = 16;
/** About how many empty frames a broker sends per heartbeat, until `IDLE_MS_MAX` requires more. */
const IDLE_FRAMES_PER_BEAT = 5;
/**
 * The longest gap between the frames of an unused link. It is well below `SILENT_MS_MAX` of duplicate-brokers.ts, and below
 * the 1.5 seconds of silence that a peer of any version and configuration tolerates.
 */
const IDLE_MS_MAX = 800;

export class PeerConnections {
  private readonly options: PeerConnectionsOptions;
  private readonly modules: PeerConnectionsModules;
  private readonly handshake: HandshakeModules;
  private readonly links = new Map<NodeId, PeerLink>();
  /** Brokers that have connected to this one but are not in its metadata yet. */
  private readonly unknownPeers: UnknownPeers;
  private readonly directories = new Map<NodeId, Uuid>();
  private readonly discovery: AddressDiscovery;
  private readonly removed: RemovedPeers;
  private readonly forwarded: ForwardedRequests;
  /** Client connections that this broker tunnels to a peer, or that a peer tunnels to it. */
  readonly tunnels: Tunnels;
  readonly removal: PeerRemoval;
  private handleRequest: RequestHandler | undefined;
  private busyAnswer: Answer | undefined;
  private otherProtocol: OtherProtocol | undefined;
  private readonly openedListeners: ((peer: NodeId) => void)[] = [];
  private listener: Listener | undefined;
  private theirReason: string | undefined;
  private readonly absent = new Map<NodeId, string>();
  private readonly lostAtMs = new Map<NodeId, number>();
  private readonly shownRefusals = new Set<string>();
  /** The broker sets this. */
  hasCurrentMetadata = (): boolean => false;
  /** See `HandshakeModules`. The broker sets this. */
  wasOld: (peer: NodeId) => boolean = () => false;

  constructor(options: PeerConnectionsOptions, modules: PeerConnectionsModules) {
    this.options = options;
    this.modules = modules;
    this.removed = modules.removed;
    this.forwarded = new ForwardedRequests(modules.clock, options.forwardedMax);
    this.tunnels = new Tunnels(options.tunnelsMax, (peer, tunnel) => this.dialTunnel(peer, tunnel));
    this.discovery = new AddressDiscovery(options.self.nodeId, {
      ...modules,
      connected: () => this.connected(),
      hasCurrentMetadata: () => this.hasCurrentMetadata(),
      send: (to, places) => this.send(to, { kind: 'places', places }),
      ask: (peer, address) => this.respondsAt(peer, address),
    });
    this.unknownPeers = new UnknownPeers({
      clock: modules.clock,
      metadataPartition: modules.metadataPartition,
      makeLink: (unknownPeer) => this.makeUnknownPeerLink(unknownPeer),
    });
    const parts = { self: options.self, links: this.links, discovery: this.discovery };
    this.removal = new PeerRemoval({
      ...modules,
      ...parts,
      directories: this.directories,
      connected: () => this.connected(),
      disconnect: (peer) => this.disconnect(peer),
      stop: () => this.stop(),
    });
    this.handshake = {
      clock: modules.clock,
      identities: modules.identities,
      starts: modules.starts,
      self: options.self,
      expectedDirectory: (peer) => this.directories.get(peer),
      isRemoved: (peer) => this.removed.has(peer),
      isComplete: () => this.removal.isComplete(),
      successorOf: (peer) => this.removal.successorOf(peer),
      wasOld: (peer) => this.wasOld(peer),
      hosts: () => this.discovery.hosts(),
      linkOf: (peer) => this.links.get(peer),
      unknownPeers: this.unknownPeers,
      acceptTunnel: (peer, client) => this.tunnels.accept(peer, client),
      drawNonce: () => uuid(uuidToText(modules.random.bytes(NONCE_BYTES))),
      acceptBulk: (peer, nonce) => this.links.get(peer)?.acceptBulk(nonce),
      checkDuplicateBroker: (hello) =>
        checkDuplicateBroker(hello, {
          ...parts,
          starts: modules.starts,
          address: () => this.address,
        }),
      lostDisk: (peer, reason) => {
        if (this.links.has(peer)) this.markAbsent(peer, reason.replace(/\.$/, ''));
      },
      outdated: (peer) => this.outdated(peer),
      otherProtocol: (connection, frame) => this.otherProtocol?.(connection, frame) === true,
    };
  }

  async listen(address: Address): Promise<void> {
    this.listener = await this.modules.network.listen(address, (connection) => {
      handshakeAsListener(this.handshake, connection).catch((error: unknown) =>
        this.refused(error),
      );
    });
  }

  /**
   * The most recent reason that a peer gave for rejecting this broker's connection. Undefined if
   * this broker is connected to more than half of its peers.
   */
  get refusal(): string | undefined {
    return this.connected().size * 2 > this.links.size ? undefined : this.theirReason;
  }

  /** Why this broker cannot reach any peer. Undefined if it can reach one, or has no peers. */
  get isolation(): DialFailure | undefined {
    if (this.connected().size > 0) return undefined;
    for (const [peer, { blockedReason }] of this.links) {
      if (blockedReason !== undefined)
        return { ...blockedReason, reason: `broker ${peer}: ${blockedReason.reason}` };
    }
    return undefined;
  }

  /** The error message if the peer is reachable but TLS fails. */
  insecurityOf(peer: NodeId): string | undefined {
    return this.links.get(peer)?.insecurity;
  }

  /** Brokers that cannot take part in the cluster, with the reason. */
  get absences(): ReadonlyMap<NodeId, string> {
    return this.absent;
  }

  get address(): Address {
    return this.listener!.address;
  }

  /**
   * `busyAnswer` replaces a response with records if the link is full. Such responses come only
   * from reads, which the peer can repeat.
   */
  onRequest(handler: RequestHandler, busyAnswer?: Answer): void {
    this.handleRequest = handler;
    this.busyAnswer = busyAnswer;
  }

  /**
   * Sets the handler for connections from brokers that are not cluster members yet. Such brokers
   * connect to the peer listener to form or join a cluster (broker/cluster-formation/).
   */
  onOtherProtocol(handler: OtherProtocol): void {
    this.otherProtocol = handler;
  }

  /**
   * Registers a listener that is called whenever a new connection to another broker becomes ready
   * for requests.
   */
  onOpened(listener: (peer: NodeId) => void): void {
    this.openedListeners.push(listener);
  }

  /** Announces the addresses at which peers may reach this broker. */
  announce(...addresses: readonly Address[]): void {
    this.discovery.announce(addresses);
  }

  /**
   * Adds an address to try when connecting to the broker `peer`, such as an address from
   * `meta.properties`.
   */
  suggest(peer: NodeId, address: Address): void {
    this.discovery.suggest(peer, address);
  }

  /**
   * Maps broker ids to registered addresses that cannot be connected to. An existing connection to
   * such a broker still works, but new connections fail.
   */
  get unanswered(): ReadonlyMap<NodeId, Address> {
    return this.discovery.unanswered;
  }

  /**
   * Sets the brokers of the cluster, which may include this one. If a broker's address has changed,
   * the next connection attempt tries the new address before the known ones.
   */
  set(peers: readonly PeerAddress[]): void {
    const self = this.options.self.nodeId;
    if (this.removed.has(self)) return;
    for (const peer of peers) {
      if (peer.nodeId === self || this.removed.has(peer.nodeId)) continue;
      this.directories.set(peer.nodeId, peer.directoryId);
      this.discovery.register(peer.nodeId, peer.address);
      if (this.links.has(peer.nodeId)) continue;
      this.unknownPeers.end(peer.nodeId);
      const link = this.makeLink(peer.nodeId);
      this.links.set(peer.nodeId, link);
      link.start();
    }
  }

  /** True if the broker, which may be this one, is known to have left the cluster permanently. */
  isRemoved(peer: NodeId): boolean {
    return this.removed.has(peer);
  }

  /** Whether the id belongs to a broker of the cluster, including this one. */
  isKnown(peer: NodeId): boolean {
    return peer === this.options.self.nodeId || this.links.has(peer);
  }

  /** A running broker that this one's metadata does not list. */
  get unknownPeer(): NodeId | undefined {
    const peer = this.unknownPeers.recent;
    return peer === undefined || this.isKnown(peer) || this.isRemoved(peer) ? undefined : peer;
  }

  get ids(): NodeId[] {
    return [...this.links.keys()];
  }

  isConnected(peer: NodeId): boolean {
    return peer === this.options.self.nodeId || this.links.get(peer)?.isOpen === true;
  }

  /** The time since the link to the peer last closed. Undefined if it never has. */
  lostMsAgo(peer: NodeId): number | undefined {
    const atMs = this.lostAtMs.get(peer);
    return atMs === undefined ? undefined : this.modules.clock.monotonic() - atMs;
  }

  get hasOpenLink(): boolean {
    return [...this.links.values()].some((link) => link.isOpen);
  }

  send(to: NodeId, item: PeerItem): void {
    (this.links.get(to) ?? this.unknownPeers.get(to))?.send(item);
  }

  entryBudgetOf(to: NodeId): PeerLink['entryBudget'] | undefined {
    return this.links.get(to)?.entryBudget;
  }

  queueLengths(): readonly QueueLength[] {
    return [
      this.forwarded.queueLength,
      ...[...this.links.values()].map((link) => link.queueLength),
      ...this.unknownPeers.queueLengths(),
    ];
  }

  broadcast(item: PeerItem): void {
    for (const link of this.links.values()) link.send(item);
  }

  /** The more peers there are, the fewer heartbeats each unused link gets. */
  beat(missedHeartbeatsMax: number, heartbeatMs: number): void {
    const idleBeats = Math.min(this.links.size / IDLE_FRAMES_PER_BEAT, IDLE_MS_MAX / heartbeatMs);
    for (const link of this.links.values()) link.beat(missedHeartbeatsMax, Math.floor(idleBeats));
    this.unknownPeers.beat(missedHeartbeatsMax);
  }

  /** The peers whose heartbeats are queued behind records (`PeerLink.isDelayed`). */
  delayed(): NodeId[] {
    return [...this.links.values()].filter((link) => link.isDelayed).map((link) => link.peer);
  }

  /** False if `forward` could reject a write to the partition because a limit is used up. */
  hasRoomForWrite(to: NodeId, partition: string): boolean {
    const hasSpace = this.links.get(to)?.hasSpaceForWrite(partition) ?? true;
    return hasSpace && this.forwarded.hasRoomForWrite(partition);
  }

  /**
   * Forwards a request to the leader. Writes to one partition stay in order, and so do all other
   * requests to one peer.
   */
  async forward(
    to: NodeId,
    request: Omit<PeerRequest, 'kind' | 'id'>,
    timeoutMs: number,
  ): Promise<Answer> {
    const link = this.links.get(to);
    if (link === undefined)
      throw new BrokerError('LEADER_NOT_AVAILABLE', `This broker does not know broker ${to}.`);
    return this.forwarded.forward(to, request, timeoutMs, (item) => link.send(item));
  }

  async stop(): Promise<void> {
    this.discovery.stop();
    this.tunnels.stop();
    this.unknownPeers.stop();
    for (const [peer, link] of this.links) {
      link.stop();
      this.forwarded.disconnected(peer);
    }
    await this.listener?.close();
  }

  private disconnect(peer: NodeId): void {
    this.links.get(peer)?.stop();
    this.links.delete(peer);
    this.absent.delete(peer);
    this.discovery.forget(peer);
    this.unknownPeers.end(peer);
  }

  private connected(): ReadonlyMap<NodeId, string> {
    const hosts = new Map<NodeId, string>();
    for (const { peer, remoteHost } of this.links.values())
      if (remoteHost !== undefined) hosts.set(peer, remoteHost);
    return hosts;
  }

  /**
   * Probes whether the peer responds at this address. The probe includes the unique id of this
   * broker's current startup (`start`), so that the peer does not mistake the probe for a second
   * process with the same identity.
   */
  private async respondsAt(peer: NodeId, address: Address): Promise<boolean> {
    const start = await this.modules.starts.now().catch(() => undefined);
    if (start === undefined) return false;
    const answer = await askAt(address, { ...this.options.self, start }, this.modules);
    answer?.connection.close('the connection was only for a single query');
    return answer?.opening?.kind === 'hello' && answer.opening.hello.nodeId === peer;
  }

  private async dialTunnel(peer: NodeId, tunnel: Tunnel): Promise<void> {
    const client = tunnel.remote;
    let failure: unknown;
    for (const address of this.discovery.addressesOf(peer)) {
      try {
        const connection = await this.modules.network.connect(address);
        return await handshakeForTunnel(this.handshake, connection, { peer, client, tunnel });
      } catch (error) {
        failure = error;
        // If the peer itself rejected the handshake, this address is correct, so there is no point
        // in trying its other addresses.
        if (error instanceof HandshakeRejected && error.theirs !== undefined) break;
        this.discovery.called(peer, address, false);
      }
    }
    tunnel.end(messageOf(failure));
    throw failure;
  }

  private makeLink(peer: NodeId): PeerLink {
    const { logger } = this.modules;
    return new PeerLink(this.linkOptions(peer), {
      ...this.linkModules(),
      opened: (node) => {
        this.theirReason = undefined;
        this.absent.delete(node);
        logger.info('peer-connected', { peer: node });
        this.discovery.opened(node);
        this.modules.opened(node);
        for (const listener of this.openedListeners) listener(node);
      },
      closed: (node, reason) => {
        logger.warn('peer-disconnected', { peer: node, reason });
        this.lostAtMs.set(node, this.modules.clock.monotonic());
        this.discovery.closed(node);
        this.forwarded.disconnected(node);
        this.tunnels.disconnected(node);
        this.modules.closed(node);
      },
    });
  }

  private makeUnknownPeerLink(unknownPeer: NodeId): PeerLink {
    const { logger } = this.modules;
    return new PeerLink(this.linkOptions(unknownPeer), {
      ...this.linkModules(),
      opened: (peer) => logger.info('guest-connected', { peer }),
      closed: (peer, reason) => logger.info('guest-disconnected', { peer, reason }),
    });
  }

  private linkOptions(peer: NodeId): PeerLinkOptions {
    const { self, bufferedBytesMax, frameBytesMax, wholeBytesMax = Infinity } = this.options;
    return {
      peer,
      isDialer: self.nodeId < peer,
      address: () => this.discovery.addressesOf(peer)[0],
      called: (address, isReached) => this.discovery.called(peer, address, isReached),
      reconnectMsMin: 20,
      reconnectMsMax: 500,
      bufferedBytesMax,
      frameBytesMax,
      wholeBytesMax,
    };
  }

  private linkModules(): Omit<PeerLinkModules, 'opened' | 'closed'> {
    return {
      ...this.modules,
      runHandshake: async (connection, node) => {
        try {
          await handshakeAsDialer(this.handshake, connection, node);
        } catch (error) {
          this.noteRefusal(error);
          throw error;
        }
      },
      runBulkHandshake: (connection, dial) => handshakeForBulk(this.handshake, connection, dial),
      encode: encodePeerFrame,
      received: (from, frame) => this.receivedFrame(from, frame),
    };
  }

  /**
   * Logs a rejected connection. Any remote host can retry indefinitely, so each reason is logged
   * only once.
   */
  private refused(error: unknown): void {
    this.noteRefusal(error);
    const reason = messageOf(error);
    if (this.shownRefusals.has(reason) || this.shownRefusals.size >= SHOWN_REFUSALS_MAX) return;
    this.shownRefusals.add(reason);
    this.modules.logger.warn('peer-refused', { reason });
  }

  private noteRefusal(error: unknown): void {
    if (!(error instanceof HandshakeRejected) || error.theirs === undefined) return;
    const { from, reason, cause, successor } = error.theirs;
    // A handshake may have begun before this broker fenced the peer. If the peer has fenced this
    // broker too, `resolveConflict` decides which one stops; otherwise both could.
    if (from !== undefined && this.removed.has(from)) return;
    if (cause === 'removed' || cause === 'runs-already')
      this.removal.exclude({ reason, cause, ...(successor && { successor }) });
    else if (cause !== 'outdated') this.theirReason = reason;
    // The peer has reported that its own data directory is outdated, so mark the peer as absent. If
    // the peer is connected, the report is stale and is ignored: that broker has since restarted
    // and passed the handshake's check for an outdated directory.
    else if (from !== undefined && !this.isConnected(from)) this.markAbsent(from, reason);
  }

  /** Ignores a broker that has left the cluster, because nothing would ever clear its entry. */
  private markAbsent(peer: NodeId, reason: string): void {
    if (!this.removed.has(peer)) this.absent.set(peer, reason);
  }

  private async outdated(peer: NodeId): Promise<Refusal> {
    const reason = outdatedReason(this.options.self.nodeId, peer);
    const refusal: Refusal = { reason, cause: 'outdated' };
    // This broker's data directory is outdated, so the broker must not vote again. Stop the peer
    // connections before recording that fact on disk, because the disk write might fail.
    await this.stop();
    await this.modules.starts.markOutdated(peer).catch((error: unknown) => {
      this.modules.logger.error('starts-not-stored', { reason: String(error) });
    });
    this.modules.excluded(refusal);
    return refusal;
  }

  private receivedFrame(from: NodeId, frame: Uint8Array): void {
    const link = this.links.get(from);
    const items = this.decodeOrDisconnect(from, () => decodePeerFrame(frame)) ?? [];
    link?.noteReceived(items);
    for (const item of items) {
      if (link === undefined && !this.unknownPeers.mayBring(item)) continue;
      if (item.kind === 'request') this.receivedRequest(from, item);
      else if (item.kind === 'response') this.forwarded.answered(item);
      else if (item.kind === 'places') this.discovery.received(from, item.places);
      else if (item.kind === 'piece') this.receivedPiece(from, item);
      else this.modules.received(from, item);
    }
  }

  private receivedPiece(from: NodeId, piece: Piece): void {
    const link = this.links.get(from) ?? this.unknownPeers.get(from);
    const frame = this.decodeOrDisconnect(from, () => link?.pieces.add(piece));
    if (frame !== undefined) this.receivedFrame(from, frame);
  }

  /** Disconnects a peer that sends a malformed frame. */
  private decodeOrDisconnect<T>(from: NodeId, read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      // An InvariantViolation also means that the frame is malformed, because decoding throws it
      // for a number that is out of range.
      if (!(error instanceof MalformedBytes || error instanceof InvariantViolation)) throw error;
      (this.links.get(from) ?? this.unknownPeers.get(from))?.malformed(error);
      return undefined;
    }
  }

  /**
   * Handles a peer's request and sends the response. The response is dropped if the peer has
   * reconnected in the meantime. A restarted peer numbers its requests from 1 again, so it could
   * match the response to the wrong request.
   */
  private receivedRequest(from: NodeId, request: PeerRequest): void {
    const link = this.links.get(from) ?? this.unknownPeers.get(from);
    if (this.handleRequest === undefined || link === undefined) return;
    const { connectionNumber } = link;
    const { id } = request;
    void this.handleRequest(from, request).then((answer) => {
      if (link.connectionNumber !== connectionNumber) return;
      const isTooMuch = answer.payloads.length > 0 && !link.hasSpaceForReads;
      link.send({ kind: 'response', id, ...((isTooMuch && this.busyAnswer) || answer) });
    });
  }
}
