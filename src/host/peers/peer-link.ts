/**
 * The one connection between this broker and another, for the messages of all partitions. Everything sent in one turn
 * of the event loop goes out as one frame. If the connection is closed or its buffer is full, Raft messages are
 * dropped, because Raft sends them again. Requests fail at once.
 *
 *   idle -> connecting -> greeting -> open -> idle (after a close, with a growing pause before the next attempt)
 *
 * The broker with the lower node id dials. The other one waits, but not for ever: it may have a new address that the
 * others do not know yet.
 */
import type { QueueLength } from '../../base/queue-length.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import {
  NetworkFault,
  type Address,
  type Connection,
  type Network,
} from '../../platform/network.ts';
import type { Random } from '../../platform/random.ts';
import type { Hello } from './peer-hello.ts';
import { itemBytes, payloadBytes, type PeerItem } from '../wire/peer-item.ts';
import { cutIntoPieces, Pieces, type Piece } from '../wire/pieces.ts';
import { LivenessCheck } from './liveness-check.ts';

export interface PeerLinkOptions {
  readonly peer: NodeId;
  readonly isDialer: boolean;
  /** The current address of the peer. Undefined while unknown. */
  readonly address: () => Address | undefined;
  /** The peer was called there, and answered or not. */
  readonly called?: (address: Address, isReached: boolean) => void;
  readonly reconnectMsMin: number;
  readonly reconnectMsMax: number;
  readonly bufferedBytesMax: number;
  /** What is joined to one frame, and the size of a piece of a longer one. */
  readonly frameBytesMax: number;
  /** The peer refuses longer frames. Default: none. */
  readonly wholeBytesMax?: number;
}

export interface PeerLinkModules {
  readonly network: Network;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Greets the peer. Resolves when both sides have accepted each other. */
  readonly runHandshake: (connection: Connection, peer: NodeId) => Promise<void>;
  readonly encode: (items: readonly PeerItem[]) => readonly Uint8Array[];
  readonly received: (peer: NodeId, frame: Uint8Array) => void;
  readonly opened: (peer: NodeId) => void;
  readonly closed: (peer: NodeId, reason: string) => void;
}

/** How long a broker with the higher id waits for the other before it dials itself. */
const UNCALLED_MS = 1000;
/** For one loss of the connection. Each address of the peer may fail in its own way. */
const FAILURES_SHOWN_MAX = 16;
/** Messages that are sent only once may use twice the limit, so that they still fit when Raft has filled the buffer. */
const RESERVE = 2;
/** On a slow line, each frame that is complete is progress that a lost connection does not take away. */
const JOINED_BYTES_MAX = 1 << 20;
/** The pieces of a long frame that wait in the buffer at once, so that other messages can go between. */
const PIECES_AHEAD = 2;
const NO_PIECE: Piece = { kind: 'piece', bytes: new Uint8Array(0), isLast: true };

/**
 * Whether nobody sends this again: without an answer a request waits for its time-out, and a new leadership is
 * announced only once.
 */
function isSaidOnce({ kind }: PeerItem): boolean {
  return kind === 'response' || kind === 'leadership';
}

export class PeerLink {
  readonly peer: NodeId;
  readonly liveness: LivenessCheck;
  /** What the peer has sent of a longer frame. */
  readonly pieces = new Pieces();
  private readonly options: PeerLinkOptions;
  private readonly modules: PeerLinkModules;
  private connection: Connection | undefined;
  private greeted: Hello | undefined;
  /** The broker with the lower id has dialed this connection. */
  private isRegular = false;
  private outbox: PeerItem[] = [];
  private outboxBytes = 0;
  private largestItemBytes = 0;
  private flushScheduled = false;
  /** The rest of a longer frame that is being sent. */
  private unsentPieces: Iterator<Piece> | undefined;
  private retry: Timer | undefined;
  private pauseMs: number;
  private stopped = false;
  private dropped = 0;
  private readonly failuresShown = new Set<string>();
  private lastFailure: string | undefined;
  private notSecured: { readonly at: string; readonly reason: string } | undefined;
  private connectionsSoFar = 0;
  /** Counts the heartbeats since something last arrived. */
  private silentBeats = 0;
  private hasSpoken = false;

  constructor(options: PeerLinkOptions, modules: PeerLinkModules) {
    this.peer = options.peer;
    this.options = options;
    this.modules = modules;
    this.pauseMs = options.reconnectMsMin;
    this.liveness = new LivenessCheck(modules.clock);
  }

  get isOpen(): boolean {
    return this.connection !== undefined;
  }

  /** The hello of the peer on the present connection. */
  get openTo(): Hello | undefined {
    return this.connection === undefined ? undefined : this.greeted;
  }

  /** Each connection has another number. */
  get connectionNumber(): number {
    return this.connectionsSoFar;
  }

  /** Where the peer is, as seen from here. Undefined without a connection. */
  get remoteHost(): string | undefined {
    return this.connection?.remote.host.replace(/^::ffff:/, '');
  }

  get droppedItems(): number {
    return this.dropped;
  }

  /** The last item may exceed the limit by its own size. */
  get queueLength(): QueueLength {
    return {
      name: `bytes to broker ${this.peer}`,
      length: this.waitingBytes,
      lengthMax: RESERVE * this.options.bufferedBytesMax + this.largestItemBytes,
    };
  }

  private get waitingBytes(): number {
    return (this.connection?.bufferedBytes ?? 0) + this.outboxBytes;
  }

  start(): void {
    if (this.options.isDialer) this.dial();
    else this.dialLater();
  }

  /** Returns false if the item was dropped. */
  send(item: PeerItem): boolean {
    const { connection } = this;
    const bytesMax = this.options.bufferedBytesMax * (isSaidOnce(item) ? RESERVE : 1);
    if (connection === undefined || this.waitingBytes > bytesMax) {
      this.dropped += 1;
      // Close the connection instead. Then its requests fail at once, and the next connection begins with all
      // leaderships.
      if (connection !== undefined && isSaidOnce(item)) this.hangUp('the peer reads nothing');
      return false;
    }
    if (this.isForPieces(item)) return this.sendInPieces(item);
    const bytes = itemBytes(item);
    this.outbox.push(item);
    this.outboxBytes += bytes;
    this.largestItemBytes = Math.max(this.largestItemBytes, bytes);
    if (!this.flushScheduled) {
      this.flushScheduled = true;
      void Promise.resolve().then(() => this.flush());
    }
    return true;
  }

  /**
   * Takes over the connection after the greeting. A newer connection replaces an older one. But if both brokers have
   * dialed, both keep the connection of the lower id, whichever came first.
   */
  attach(connection: Connection, greeted: Hello, isDialedHere: boolean): void {
    if (this.stopped) return connection.close('this broker is stopping');
    const isRegular = isDialedHere === this.options.isDialer;
    if (this.isOpen && this.isRegular && !isRegular) return connection.close('connected already');
    this.isRegular = isRegular;
    // Requests in flight on the old connection are lost, and those who wait for answers must hear of it.
    this.hangUp('replaced by a newer connection');
    this.connection = connection;
    connection.handle({
      frame: (frame) => this.received(connection, frame),
      closed: (reason) => this.disconnected(connection, reason),
      alive: () => {
        // Part of a frame, which may take long on a slow line.
        if (connection === this.connection) this.silentBeats = 0;
      },
      written: () => this.sendPieces(),
    });
    this.greeted = greeted;
    this.connectionsSoFar += 1;
    this.silentBeats = 0;
    this.pauseMs = this.options.reconnectMsMin;
    this.failuresShown.clear();
    this.modules.opened(this.peer);
  }

  private received(connection: Connection, frame: Uint8Array): void {
    if (connection !== this.connection) return;
    this.silentBeats = 0;
    this.liveness.beat();
    this.modules.received(this.peer, frame);
  }

  /**
   * Called once per heartbeat. If the other machine loses power or the cable is cut, the connection looks open until
   * TCP gives up, which takes minutes. So a connection that brings nothing for that many heartbeats is closed. An idle
   * one is not affected, because each side sends something at every heartbeat.
   */
  beat(silentBeatsMax: number): void {
    const { connection } = this;
    if (connection === undefined) return;
    this.silentBeats += 1;
    if (this.silentBeats > silentBeatsMax) return this.hangUp('the peer is silent');
    if (!this.hasSpoken && connection.bufferedBytes === 0) connection.send(this.modules.encode([]));
    this.hasSpoken = false;
  }

  disconnected(connection: Connection, reason: string): void {
    if (connection !== this.connection) return;
    this.connection = undefined;
    this.liveness.stop();
    this.pieces.clear();
    this.unsentPieces = undefined;
    this.emptyOutbox();
    this.modules.closed(this.peer, reason);
    this.dialLater();
  }

  /** Closes the connection. The next attempt follows. */
  hangUp(reason: string): void {
    const { connection } = this;
    if (connection === undefined) return;
    this.disconnected(connection, reason);
    connection.close(reason);
  }

  stop(): void {
    this.stopped = true;
    this.retry?.cancel();
    this.flush();
    const { connection } = this;
    this.connection = undefined;
    connection?.close('this broker is stopping');
  }

  private flush(): void {
    this.flushScheduled = false;
    const { connection, outbox } = this;
    if (connection === undefined || outbox.length === 0) return;
    this.emptyOutbox();
    let first = 0;
    let [headers, payloads] = [0, 0];
    for (const [at, item] of outbox.entries()) {
      const payload = payloadBytes(item);
      const header = itemBytes(item) - payload;
      const isFull =
        payloads + payload > this.joinedBytesMax || headers + header > JOINED_BYTES_MAX;
      if (at > first && isFull) {
        this.sendFrame(connection, outbox.slice(first, at));
        first = at;
        [headers, payloads] = [0, 0];
      }
      headers += header;
      payloads += payload;
    }
    this.sendFrame(connection, first === 0 ? outbox : outbox.slice(first));
  }

  private get joinedBytesMax(): number {
    return Math.min(this.options.frameBytesMax, JOINED_BYTES_MAX);
  }

  /** Only one item alone can be too long. The peer would end the connection, and get the same on the next one. */
  private sendFrame(connection: Connection, items: readonly PeerItem[]): void {
    const chunks = this.modules.encode(items);
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    if (bytes > (this.options.wholeBytesMax ?? Infinity)) {
      this.dropped += items.length;
      return this.showFailure('peer-frame-too-long', `${bytes} bytes (${items[0]!.kind})`);
    }
    this.hasSpoken = true;
    connection.send(chunks);
  }

  /** An older version gets it whole, if it can be sent. */
  private isForPieces(item: PeerItem): boolean {
    return (
      item.kind === 'raft' &&
      item.message.kind === 'install-snapshot' &&
      item.message.state.length > this.joinedBytesMax &&
      this.greeted?.takesPieces === true
    );
  }

  /** One at a time: Raft repeats it, and the one on its way may be the same. */
  private sendInPieces(item: PeerItem): boolean {
    if (this.unsentPieces !== undefined) {
      this.dropped += 1;
      return false;
    }
    this.unsentPieces = cutIntoPieces(this.modules.encode([item]), this.joinedBytesMax);
    const aheadBytes = (PIECES_AHEAD + 1) * (this.joinedBytesMax + itemBytes(NO_PIECE));
    this.largestItemBytes = Math.max(this.largestItemBytes, aheadBytes);
    this.sendPieces();
    return true;
  }

  private sendPieces(): void {
    const { connection, unsentPieces } = this;
    if (connection === undefined || unsentPieces === undefined) return;
    while (connection.bufferedBytes < PIECES_AHEAD * this.joinedBytesMax) {
      const { value: piece, done } = unsentPieces.next();
      if (done === true) {
        this.unsentPieces = undefined;
        return;
      }
      this.sendFrame(connection, [piece]);
    }
  }

  private emptyOutbox(): void {
    this.outbox = [];
    this.outboxBytes = 0;
  }

  /** Why the last call failed. */
  get obstacle(): string | undefined {
    return this.lastFailure;
  }

  /** Why the other broker, which answers, is not one to talk to: something is wrong with TLS. */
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
        const reason = error instanceof Error ? error.message : String(error);
        this.lastFailure = reason;
        this.noteSecurity(error, `${address.host}:${address.port}`);
        this.showFailure('peer-unreachable', reason);
        this.dialLater();
      });
  }

  /** Calls go to each known address in turn, and those where nobody is say nothing about the others. */
  private noteSecurity(error: unknown, at: string): void {
    if (error instanceof NetworkFault && error.kind === 'not-secured')
      this.notSecured = { at, reason: error.message };
    else if (this.notSecured?.at === at) this.notSecured = undefined;
  }

  /** Logs each kind of failure once, not each attempt. */
  private showFailure(event: string, failure: string): void {
    if (this.failuresShown.has(failure) || this.failuresShown.size >= FAILURES_SHOWN_MAX) return;
    this.failuresShown.add(failure);
    this.modules.logger.warn(event, { peer: this.peer, reason: failure });
  }

  private dialLater(): void {
    if (this.stopped || this.connection !== undefined) return;
    this.retry?.cancel();
    this.retry = this.modules.clock.setTimer(this.nextPauseMs(), () => this.dial());
  }

  private nextPauseMs(): number {
    const { random } = this.modules;
    if (!this.options.isDialer) return random.integer(UNCALLED_MS, 2 * UNCALLED_MS);
    const pauseMs = random.integer(Math.ceil(this.pauseMs / 2), this.pauseMs);
    this.pauseMs = Math.min(this.pauseMs * 2, this.options.reconnectMsMax);
    return pauseMs;
  }
}
