/**
 * The link between this broker and a peer, shared by all partitions. It keeps the main connection
 * open and bounds what waits for the peer. Everything sent in one turn of the event loop goes out as
 * one frame per connection (peer-session.ts), unless that connection is behind (send-queue.ts).
 *
 * If the connection is closed or its buffer is full, requests fail immediately and Raft messages
 * are dropped. Dropping them is safe because Raft resends them.
 *
 *   idle -> connecting -> handshake -> open -> idle (after a close, with backoff)
 *
 * The broker with the lower node id opens the connection. The other broker waits for a while and
 * then tries to connect too, because it might have a new address that its peers do not know yet.
 */
import { messageOf } from '../../base/error-message.ts';
import type { QueueLength } from '../../base/queue-length.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import { EntryBudget } from '../../partition/entry-budget.ts';
import { Backoff } from '../../platform/timers.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import {
  NetworkFault,
  type Address,
  type Connection,
  type Network,
} from '../../platform/network.ts';
import type { Random } from '../../platform/random.ts';
import type { FrameSequence } from '../wire/frame-sequence.ts';
import { isHeartbeat, itemBytes, type PeerItem } from '../wire/peer-item.ts';
import { Pieces, type Piece } from '../wire/snapshot-chunks.ts';
import { WINDOW_BYTES } from './flow-router.ts';
import { FRAMES_AHEAD, JOINED_BYTES_MAX } from './frame-writer.ts';
import type { Hello } from './handshake-frame-codec.ts';
import { type HandshakeTarget, type Nonces, HandshakeHungUp } from './handshake.ts';
import { LivenessCheck } from './liveness-check.ts';
import { PeerSession } from './peer-session.ts';

export interface PeerLinkOptions {
  readonly peer: NodeId;
  readonly isDialer: boolean;
  /** The current address of the peer. Undefined while unknown. */
  readonly address: () => Address | undefined;
  /** Reports whether dialing the peer at this address succeeded. */
  readonly called?: (address: Address, isReached: boolean) => void;
  readonly reconnectMsMin: number;
  readonly reconnectMsMax: number;
  readonly bufferedBytesMax: number;
  /**
   * The size limit for combining several messages into one frame. It is also the size of the pieces
   * into which a longer frame is split.
   */
  readonly frameBytesMax: number;
  /** The peer rejects frames longer than this. Default: no limit. */
  readonly wholeBytesMax?: number;
}

export interface PeerLinkModules {
  readonly network: Network;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Resolves when both sides have accepted each other. */
  readonly runHandshake: (connection: Connection, peer: NodeId) => Promise<void>;
  readonly runBulkHandshake: (
    connection: Connection,
    dial: { peer: NodeId; bulkFor: Uuid; target: HandshakeTarget },
  ) => Promise<void>;
  readonly encode: (items: readonly PeerItem[], sequence?: FrameSequence) => readonly Uint8Array[];
  readonly received: (peer: NodeId, frame: Uint8Array) => void;
  readonly opened: (peer: NodeId) => void;
  readonly closed: (peer: NodeId, reason: string) => void;
  /** Called when AppendEntries were dropped with a bulk connection. */
  readonly entriesLost: (peer: NodeId) => void;
}

/**
 * Normally the broker with the lower id opens the connection. This is how long the broker with the
 * higher id waits before it dials instead.
 */
const FALLBACK_DIAL_MS = 1000;
/**
 * The maximum number of distinct connection errors that are logged while a peer is disconnected. A
 * peer can have several addresses, and each can fail with a different error.
 */
const FAILURES_SHOWN_MAX = 16;
/**
 * The share of the buffer limit that each kind of item may fill, so that a burst crowds out neither
 * quiet partitions nor readers. Messages that are never resent count as control messages.
 */
const BUFFER_SHARE = {
  writes: 0.5,
  entries: 0.75,
  busy: 1,
  quiet: 1.25,
  read: 1.5,
  control: 2,
} as const;
/**
 * An item of this size does not count against the items that are queued behind it. It may exceed the
 * whole buffer limit of a small broker, and the next response would then close the connection.
 */
const LARGE_ITEM_BYTES = 2 * 1024 * 1024;
/** Entries up to this share of the buffer limit do not wait for space. By default, that is 64 KiB. */
const SMALL_ENTRIES_SHARE = 1 / 2048;
/** The share of the buffer limit that bulk frames may take until the peer confirms them. */
const UNCONFIRMED_SHARE = 0.5;
/**
 * A peer that is sending is delayed if this many heartbeat intervals pass without a heartbeat
 * frame. It sends one at least every second interval.
 */
const DELAYED_HEARTBEATS_MIN = 4;
/** A peer that sends no heartbeat frames for this long no longer counts as delayed. */
const DELAYED_HEARTBEATS_MAX = 150;
const NO_PIECE: Piece = { kind: 'piece', bytes: new Uint8Array(0), isLast: true };

/**
 * True for items that are never resent: responses and leadership announcements. If a response is
 * lost, the requester has to wait for its timeout.
 */
function isSentOnce({ kind }: PeerItem): boolean {
  return kind === 'response' || kind === 'leadership';
}

export class PeerLink {
  readonly peer: NodeId;
  readonly liveness: LivenessCheck;
  readonly entryBudget: EntryBudget;
  /** Reassembles a large frame that the peer sends in several pieces. */
  readonly pieces = new Pieces();
  private readonly options: PeerLinkOptions;
  private readonly modules: PeerLinkModules;
  private session: PeerSession | undefined;
  private peerHello: Hello | undefined;
  /**
   * True if the current connection was opened by whichever of the two brokers has the lower node
   * id.
   */
  private isDialedByLowerId = false;
  private largestItemBytes = 0;
  /** How much of the largest item of at least `LARGE_ITEM_BYTES` may still be queued. */
  private uncountedBytes = 0;
  private retry: Timer | undefined;
  private readonly backoff: Backoff;
  private stopped = false;
  private dropped = 0;
  private readonly failuresShown = new Set<string>();
  private lastFailure: DialFailure | undefined;
  private notSecured: { readonly at: string; readonly reason: string } | undefined;
  private connectionsSoFar = 0;
  /** The number of heartbeat intervals in which nothing has arrived from the peer. */
  private missedHeartbeats = 0;
  /**
   * The number of heartbeat intervals since the peer's last heartbeat frame, which is a frame that
   * is empty or has an item for which `isHeartbeat` is true.
   */
  private intervalsSinceHeartbeat = 0;
  private hasSentHeartbeat = false;
  /** True if an item was sent or received in this heartbeat interval. */
  private isUsed = false;
  /** The number of empty frames that were left out since the last one, because the link is unused. */
  private skippedHeartbeats = 0;

  constructor(options: PeerLinkOptions, modules: PeerLinkModules) {
    this.peer = options.peer;
    this.options = options;
    this.modules = modules;
    this.backoff = new Backoff({
      initialMs: options.reconnectMsMin,
      maxMs: options.reconnectMsMax,
    });
    this.liveness = new LivenessCheck(modules.clock);
    this.entryBudget = new EntryBudget(
      SMALL_ENTRIES_SHARE * options.bufferedBytesMax,
      (reservedBytes) => this.hasSpaceForEntries(reservedBytes),
    );
  }

  private get connection(): Connection | undefined {
    return this.session?.connection;
  }

  get isOpen(): boolean {
    return this.connection !== undefined;
  }

  /**
   * The handshake message (`Hello`) that the peer sent on the current connection. Undefined if
   * there is no connection.
   */
  get openTo(): Hello | undefined {
    return this.connection === undefined ? undefined : this.peerHello;
  }

  /** A number that changes with each new connection to the peer. */
  get connectionNumber(): number {
    return this.connectionsSoFar;
  }

  /** The peer's host as seen by this broker. Undefined without a connection. */
  get remoteHost(): string | undefined {
    return this.connection?.remote.host.replace(/^::ffff:/, '');
  }

  get droppedItems(): number {
    return this.dropped;
  }

  /**
   * The current and maximum size of the peer's send queue, in bytes. The maximum allows for one
   * extra item, because `send` checks the limit before it adds an item. It also allows for the bulk
   * frames that are resent on the main connection, of which the last turn may exceed their limit.
   */
  get queueLength(): QueueLength {
    const resentBytesMax =
      this.unconfirmedBytesMax + 2 * this.joinedBytesMax + this.largestItemBytes;
    const queuedBytesMax =
      BUFFER_SHARE.control * this.options.bufferedBytesMax +
      this.uncountedBytes +
      this.largestItemBytes;
    return {
      name: `bytes to broker ${this.peer}`,
      length: this.waitingBytes,
      lengthMax: queuedBytesMax + (this.session?.hasResent ? resentBytesMax : 0),
    };
  }

  private get waitingBytes(): number {
    return this.session?.waitingBytes ?? 0;
  }

  /** False if a response with records could use up the space for control messages. */
  get hasSpaceForReads(): boolean {
    return this.waitingBytes <= BUFFER_SHARE.read * this.options.bufferedBytesMax;
  }

  /**
   * False if a forwarded write should wait. A partition that already has writes queued here stops
   * early, so that they do not crowd out Raft's entries.
   */
  hasSpaceForWrite(partition: string): boolean {
    const share = this.session?.hasWritesTo(partition) ? BUFFER_SHARE.writes : BUFFER_SHARE.quiet;
    return this.waitingBytes <= share * this.options.bufferedBytesMax;
  }

  /**
   * True if bytes keep arriving, but the peer's heartbeats do not. They are then queued behind
   * records in the kernel or the network, where they cannot be given priority.
   */
  get isDelayed(): boolean {
    return (
      this.isOpen &&
      this.missedHeartbeats <= 1 &&
      this.intervalsSinceHeartbeat >= DELAYED_HEARTBEATS_MIN &&
      this.intervalsSinceHeartbeat <= DELAYED_HEARTBEATS_MAX
    );
  }

  /** Called with the items of each frame from the peer. */
  noteReceived(items: readonly PeerItem[]): void {
    this.isUsed ||= items.length > 0;
    if (items.length === 0 || items.some(isHeartbeat)) this.intervalsSinceHeartbeat = 0;
  }

  start(): void {
    if (this.options.isDialer) this.dial();
    else this.dialLater();
  }

  /** Queues an item to be sent to the peer. Returns false if the item was dropped instead. */
  send(item: PeerItem): boolean {
    const { session } = this;
    if (this.uncountedBytes > 0)
      this.uncountedBytes = Math.min(this.uncountedBytes, this.waitingBytes);
    if (session === undefined || !this.hasSpaceFor(session, item)) {
      this.dropped += 1;
      // Responses and leadership announcements are never resent, so close the connection instead of
      // losing one silently. Pending requests then fail immediately, and all leaderships are
      // announced again on the next connection.
      if (session !== undefined && isSentOnce(item)) this.hangUp('the peer is not reading');
      return false;
    }
    // An item that arrives long after the last heartbeat would make the link look delayed.
    if (this.skippedHeartbeats > 0) session.sendFrame([]);
    this.skippedHeartbeats = 0;
    this.isUsed = true;
    if (this.isForPieces(item)) return this.sendInPieces(session, item);
    session.send(item);
    const bytes = itemBytes(item);
    this.largestItemBytes = Math.max(this.largestItemBytes, bytes);
    if (bytes >= LARGE_ITEM_BYTES) this.uncountedBytes = Math.max(this.uncountedBytes, bytes);
    if (isHeartbeat(item)) this.hasSentHeartbeat = true;
    return true;
  }

  /** One message may always use the room of a quiet partition, or readers could stop replication. */
  private hasSpaceForEntries(reservedBytes: number): boolean {
    const share = (this.waitingBytes + reservedBytes) / this.options.bufferedBytesMax;
    if (share <= BUFFER_SHARE.entries) return true;
    return share <= BUFFER_SHARE.quiet && reservedBytes === 0 && !this.session?.hasEntries;
  }

  private hasSpaceFor(session: PeerSession, item: PeerItem): boolean {
    const { bufferedBytesMax } = this.options;
    const countedBytes = this.waitingBytes - this.uncountedBytes;
    if (countedBytes <= bufferedBytesMax) return true;
    const priority = isSentOnce(item) ? 'control' : session.priorityOf(item);
    return countedBytes <= BUFFER_SHARE[priority] * bufferedBytesMax;
  }

  /**
   * Takes over the connection after the handshake. A newer connection replaces an older one. But if
   * both brokers have dialed, both keep the connection dialed by the broker with the lower id,
   * regardless of which came first.
   */
  attach(connection: Connection, peerHello: Hello, isDialedHere: boolean, nonces?: Nonces): void {
    if (this.stopped) return connection.close('this broker is stopping');
    const isDialedByLowerId = isDialedHere === this.options.isDialer;
    if (this.isOpen && this.isDialedByLowerId && !isDialedByLowerId)
      return connection.close('connected already');
    this.isDialedByLowerId = isDialedByLowerId;
    // Close the old connection first, so that the requests in flight on it fail and their callers
    // are notified.
    this.hangUp('replaced by a newer connection');
    const session = this.makeSession(connection, nonces);
    this.session = session;
    connection.handle({
      frame: (frame) => this.received(session, frame),
      closed: (reason) => this.disconnected(connection, reason),
      alive: () => {
        // Receiving part of a frame shows that the peer is alive. On a slow link, the whole frame
        // may take a long time to arrive.
        if (connection === this.connection) this.missedHeartbeats = 0;
      },
      written: () => session.written(),
    });
    this.peerHello = peerHello;
    this.connectionsSoFar += 1;
    this.missedHeartbeats = 0;
    this.intervalsSinceHeartbeat = 0;
    this.skippedHeartbeats = 0;
    this.backoff.reset();
    this.failuresShown.clear();
    this.modules.opened(this.peer);
  }

  private received(session: PeerSession, frame: Uint8Array): void {
    if (session !== this.session) return;
    this.missedHeartbeats = 0;
    this.liveness.beat();
    session.received(frame);
    this.entryBudget.wake();
  }

  /**
   * Called once per heartbeat. If the peer loses power or the cable is cut, the connection appears
   * open until TCP gives up, which takes minutes. So a connection that receives nothing for
   * `missedHeartbeatsMax` heartbeats is closed. Idle connections are not affected, because each side
   * sends something on every heartbeat, or on every `idleBeats`-th while the link is unused.
   */
  beat(missedHeartbeatsMax: number, idleBeats = 1): void {
    const { session } = this;
    if (session === undefined) return;
    this.missedHeartbeats += 1;
    this.intervalsSinceHeartbeat += 1;
    if (this.missedHeartbeats > missedHeartbeatsMax) return this.hangUp('the peer is silent');
    session.beat(missedHeartbeatsMax);
    const hasSpace = session.connection.bufferedBytes <= this.options.bufferedBytesMax;
    const isDue = this.isUsed || this.skippedHeartbeats + 1 >= idleBeats || this.waitingBytes > 0;
    if (isDue && !this.hasSentHeartbeat && hasSpace) session.sendFrame([]);
    this.skippedHeartbeats = isDue ? 0 : this.skippedHeartbeats + 1;
    this.isUsed = false;
    this.hasSentHeartbeat = false;
  }

  disconnected(connection: Connection, reason: string): void {
    if (connection !== this.connection) return;
    this.session?.close(reason);
    this.session = undefined;
    this.liveness.stop();
    this.pieces.clear();
    this.modules.closed(this.peer, reason);
    this.entryBudget.wake();
    this.dialLater();
  }

  /** Closes the connection and schedules a reconnect. */
  hangUp(reason: string): void {
    const { connection } = this;
    if (connection === undefined) return;
    this.disconnected(connection, reason);
    connection.close(reason);
  }

  stop(): void {
    this.stopped = true;
    this.retry?.cancel();
    const { session } = this;
    const reason = 'this broker is stopping';
    this.session = undefined;
    session?.drain(reason);
    session?.close(reason);
    session?.connection.close(reason);
    this.entryBudget.wake();
  }

  /** Closes the connection to a peer that has broken the protocol. */
  malformed({ message }: Error): void {
    this.modules.logger.error('peer-frame-malformed', { peer: this.peer, reason: message });
    this.hangUp(`a frame was malformed: ${message}`);
  }

  acceptBulk(nonce: Uuid): HandshakeTarget | undefined {
    return this.session?.acceptBulk(nonce);
  }

  private makeSession(connection: Connection, nonces: Nonces | undefined): PeerSession {
    const { peer, joinedBytesMax, unconfirmedBytesMax } = this;
    const windowBytes = Math.min(WINDOW_BYTES, joinedBytesMax);
    return new PeerSession(
      { nonces, joinedBytesMax, windowBytes, unconfirmedBytesMax },
      {
        connection,
        encode: (items, sequence) => this.encode(items, sequence),
        dialBulk: (nonce, target) => this.dialBulk(nonce, target),
        received: (frame) => this.modules.received(peer, frame),
        malformed: (error) => this.malformed(error),
        bulkFailed: (reason) => this.showFailure('peer-bulk-failed', reason, 'info'),
        bulkMissing: (reason) => this.modules.logger.warn('peer-bulk-missing', { peer, reason }),
        entriesLost: () => this.modules.entriesLost(peer),
      },
    );
  }

  private async dialBulk(bulkFor: Uuid, target: HandshakeTarget): Promise<void> {
    const address = this.options.address();
    if (address === undefined) throw new NetworkFault('unreachable', 'the peer has no address');
    const connection = await this.modules.network.connect(address);
    await this.modules.runBulkHandshake(connection, { peer: this.peer, bulkFor, target });
    this.modules.logger.info('peer-bulk-connected', { peer: this.peer });
  }

  private get unconfirmedBytesMax(): number {
    return UNCONFIRMED_SHARE * this.options.bufferedBytesMax;
  }

  private get joinedBytesMax(): number {
    return Math.min(this.options.frameBytesMax, JOINED_BYTES_MAX);
  }

  /**
   * Encodes one frame, or drops the frame if it exceeds the peer's size limit. Only a
   * frame with a single item can be that long. Sending it would make the peer close the connection,
   * and the same frame would be sent again after every reconnect.
   */
  private encode(
    items: readonly PeerItem[],
    sequence?: FrameSequence,
  ): readonly Uint8Array[] | undefined {
    const chunks = this.modules.encode(items, sequence);
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    if (bytes <= (this.options.wholeBytesMax ?? Infinity)) return chunks;
    this.dropped += items.length;
    this.showFailure('peer-frame-too-long', `${bytes} bytes (${items[0]!.kind})`);
    return undefined;
  }

  /** Whether the item is a large snapshot that must be split into pieces. */
  private isForPieces(item: PeerItem): boolean {
    return (
      item.kind === 'raft' &&
      item.message.kind === 'install-snapshot' &&
      item.message.state.length > this.joinedBytesMax
    );
  }

  /**
   * Starts sending a snapshot in pieces, or drops it if another snapshot is still being sent.
   * Dropping it is safe because Raft resends it, and it may be a duplicate of the one in flight.
   */
  private sendInPieces(session: PeerSession, item: PeerItem): boolean {
    if (session.isSendingPieces) {
      this.dropped += 1;
      return false;
    }
    session.sendInPieces(this.modules.encode([item]));
    const aheadBytes = (FRAMES_AHEAD + 1) * (this.joinedBytesMax + itemBytes(NO_PIECE));
    this.largestItemBytes = Math.max(this.largestItemBytes, aheadBytes);
    return true;
  }

  /** Why the last connection attempt failed. */
  get blockedReason(): DialFailure | undefined {
    return this.lastFailure;
  }

  /** The TLS error, if the peer is reachable but the connection cannot be secured. */
  get insecurity(): string | undefined {
    return this.notSecured?.reason;
  }

  private dial(): void {
    if (this.stopped || this.connection !== undefined) return;
    const address = this.options.address();
    if (address === undefined) return this.dialLater();
    this.modules.network
      .connect(address)
      .then((connection) => this.modules.runHandshake(connection, this.peer))
      .then(() => {
        this.notSecured = undefined;
        this.options.called?.(address, true);
      })
      .catch((error: unknown) => {
        this.options.called?.(address, false);
        const reason = messageOf(error);
        this.lastFailure = { reason, isHungUp: error instanceof HandshakeHungUp };
        this.noteSecurity(error, `${address.host}:${address.port}`);
        this.showFailure('peer-unreachable', reason);
        this.dialLater();
      });
  }

  /**
   * Stores the TLS error of a connection attempt to the address `at`, or clears it if the attempt
   * had none. The peer's addresses are tried in rotation, so an attempt clears only an error that
   * came from the same address.
   */
  private noteSecurity(error: unknown, at: string): void {
    if (error instanceof NetworkFault && error.kind === 'not-secured')
      this.notSecured = { at, reason: error.message };
    else if (this.notSecured?.at === at) this.notSecured = undefined;
  }

  /** Logs each kind of failure once, not each attempt. */
  private showFailure(event: string, failure: string, level: 'info' | 'warn' = 'warn'): void {
    const key = `${event} ${failure}`;
    if (this.failuresShown.has(key) || this.failuresShown.size >= FAILURES_SHOWN_MAX) return;
    this.failuresShown.add(key);
    this.modules.logger[level](event, { peer: this.peer, reason: failure });
  }

  private dialLater(): void {
    if (this.stopped || this.connection !== undefined) return;
    this.retry?.cancel();
    this.retry = this.modules.clock.setTimer(this.reconnectDelayMs(), () => this.dial());
  }

  private reconnectDelayMs(): number {
    const { random } = this.modules;
    if (!this.options.isDialer) return random.integer(FALLBACK_DIAL_MS, 2 * FALLBACK_DIAL_MS);
    const delayMs = this.backoff.next();
    return random.integer(Math.ceil(delayMs / 2), delayMs);
  }
}

export interface DialFailure {
  readonly reason: string;
  /** True if the peer closed the connection during the handshake. */
  readonly isHungUp: boolean;
}
