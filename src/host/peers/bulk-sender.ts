/**
 * The bulk connection on which this broker sends to a peer. It lasts as long as one main
 * connection, and is dialed again if it fails.
 *
 * If the bulk connection closes or stalls, the unconfirmed frames are resent on the main connection,
 * which then carries everything. Closing the main connection instead would make the peer's followers
 * campaign against a healthy leader.
 *
 * They are resent without their AppendEntries, which Raft is told to send again. Keeping those until
 * they are confirmed would move their buffers to the old generation, and cause full collections.
 */
import { messageOf } from '../../base/error-message.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { Connection } from '../../platform/network.ts';
import type { FrameSequence } from '../wire/frame-sequence.ts';
import type { PeerItem } from '../wire/peer-item.ts';
import { FlowRouter, type BulkItem } from './flow-router.ts';
import { FRAMES_AHEAD, FrameWriter, type FrameSink } from './frame-writer.ts';
import type { HandshakeTarget } from './handshake.ts';

export interface BulkSenderOptions {
  readonly windowBytes: number;
  readonly joinedBytesMax: number;
  /** Nothing more is written while this much is unconfirmed. */
  readonly unconfirmedBytesMax: number;
}

export interface BulkSenderModules {
  /** Resolves once `target` has the connection. */
  readonly dial: (target: HandshakeTarget) => Promise<void>;
  /** Encodes a bulk frame that follows all main frames so far. */
  readonly encode: (items: readonly PeerItem[], number: number) => readonly Uint8Array[];
  readonly opened: () => void;
  /** Called when `writer` may have space again. */
  readonly writable: () => void;
  /** The frames, and then the items in `writer`, must be sent on the main connection. */
  readonly fallBack: (frames: readonly (readonly Uint8Array[])[]) => void;
  readonly failed: (reason: string) => void;
  /** Called once if the connection stays down. */
  readonly missing: (reason: string) => void;
}

/** The pause between two dials in heartbeats. It doubles until a connection has delivered a frame. */
const REDIAL_BEATS_MIN = 10;
const REDIAL_BEATS_MAX = 600;
/** An idle connection gets an empty frame this often, because proxies ignore TCP's keepalives. */
const KEEPALIVE_BEATS = 50;
const MISSING_BEATS = 300;

interface SentFrame {
  readonly number: number;
  readonly routed: readonly BulkItem[];
  readonly toResend: readonly PeerItem[];
  readonly bytes: number;
}

export class BulkSender implements HandshakeTarget, FrameSink {
  readonly writer: FrameWriter;
  router: FlowRouter;
  private readonly options: BulkSenderOptions;
  private readonly modules: BulkSenderModules;
  private state: 'idle' | 'dialing' | 'open' | 'stopped' = 'idle';
  private connection: Connection | undefined;
  private lastSent = 0;
  private lastConfirmed = 0;
  private unconfirmed: SentFrame[] = [];
  private unconfirmedBytes = 0;
  private beatsUntilDial = 0;
  private redialBeats = REDIAL_BEATS_MIN;
  private beatsWithoutProgress = 0;
  private idleBeats = 0;
  /** The heartbeats without a connection since one last delivered a frame. */
  private missingBeats = 0;
  private lastFailure = 'the dial has not finished';
  /** The connection has stalled if the peer confirms this main frame, but reports no progress. */
  private stalledAtMain = Infinity;

  constructor(options: BulkSenderOptions, modules: BulkSenderModules) {
    this.options = options;
    this.modules = modules;
    this.writer = new FrameWriter(options.joinedBytesMax, this);
    this.router = new FlowRouter(options.windowBytes);
  }

  get isOpen(): boolean {
    return this.state === 'open';
  }

  get waitingBytes(): number {
    return (this.connection?.bufferedBytes ?? 0) + this.writer.queue.bytes;
  }

  spaceBytes(): number {
    if (this.connection === undefined) return 0;
    return Math.min(
      FRAMES_AHEAD * this.options.joinedBytesMax - this.connection.bufferedBytes,
      this.options.unconfirmedBytesMax - this.unconfirmedBytes,
    );
  }

  sendFrame(items: readonly PeerItem[]): void {
    this.idleBeats = 0;
    const number = (this.lastSent += 1);
    const chunks = this.modules.encode(items, number);
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    const routed = this.router.sentInBulk(items, number);
    const toResend = items.filter((item) => !isAppendEntries(item));
    this.unconfirmed.push({ number, routed, toResend, bytes });
    this.unconfirmedBytes += bytes;
    this.connection!.send(chunks);
  }

  /** Called for each main frame of the peer. Throws MalformedBytes if it confirms too much. */
  confirmed({ confirmsMain, confirmsBulk, isBulkMoving }: FrameSequence): void {
    if (confirmsBulk > this.lastSent) {
      throw new MalformedBytes(`bulk frame ${confirmsBulk} is confirmed, but was not sent`);
    }
    this.router.mainConfirmed(confirmsMain);
    if (isBulkMoving) this.noteProgress();
    if (confirmsBulk > this.lastConfirmed) this.release(confirmsBulk);
    if (confirmsMain >= this.stalledAtMain) this.fail('the connection has stalled');
    // The first dial waits for a frame, which shows that the peer has finished the main handshake.
    // A later one waits for the resent frames, so that its own frames cannot overtake them.
    const isDue = this.beatsUntilDial <= 0 && this.lastConfirmed === this.lastSent;
    if (this.state === 'idle' && isDue) this.dial();
  }

  /** `mainFrame` is the number of the next main frame. */
  beat(silentBeatsMax: number, mainFrame: number): void {
    if (this.state === 'idle') this.beatsUntilDial -= 1;
    this.router.beat();
    if (!this.isOpen && (this.missingBeats += 1) === MISSING_BEATS)
      this.modules.missing(this.lastFailure);
    if (this.unconfirmed.length === 0) {
      if (this.isOpen && (this.idleBeats += 1) >= KEEPALIVE_BEATS) this.sendFrame([]);
      return;
    }
    this.beatsWithoutProgress += 1;
    if (this.beatsWithoutProgress === silentBeatsMax) this.stalledAtMain = mainFrame;
  }

  attach(connection: Connection): void {
    if (this.state !== 'dialing') return connection.close('the main connection has closed');
    this.state = 'open';
    this.connection = connection;
    const fail = (reason: string): void => {
      if (connection === this.connection) this.fail(reason);
    };
    connection.handle({
      frame: () => fail('the peer has sent a frame in the wrong direction'),
      closed: fail,
      written: () => {
        if (this.writer.isBacklogged) this.modules.writable();
      },
    });
    this.modules.opened();
  }

  /** A failed handshake also rejects the dial, which handles it. */
  disconnected(): void {}

  /** Moves everything that is unconfirmed or unsent to the main connection. */
  fallBack(reason: string): void {
    if (this.state !== 'open') return;
    const frames = this.unconfirmed.map(({ toResend, number }) =>
      this.modules.encode(toResend, number),
    );
    this.close(reason);
    this.dialLater(reason);
    this.modules.fallBack(frames);
  }

  stop(reason: string): void {
    this.close(reason);
    this.writer.clear();
    this.state = 'stopped';
  }

  private release(upTo: number): void {
    this.lastConfirmed = upTo;
    this.noteProgress();
    if (this.state === 'open') {
      this.redialBeats = REDIAL_BEATS_MIN;
      this.missingBeats = 0;
    }
    while (this.unconfirmed.length > 0 && this.unconfirmed[0]!.number <= upTo) {
      const { routed, number, bytes } = this.unconfirmed.shift()!;
      this.unconfirmedBytes -= bytes;
      this.router.bulkConfirmed(routed, number);
    }
    if (this.writer.isBacklogged && this.spaceBytes() > 0) this.modules.writable();
  }

  private noteProgress(): void {
    this.beatsWithoutProgress = 0;
    this.stalledAtMain = Infinity;
  }

  private fail(reason: string): void {
    // An idle connection also closes when the peer stops, which is not worth a second log line.
    if (this.unconfirmed.length > 0) this.modules.failed(reason);
    this.fallBack(reason);
  }

  private close(reason: string): void {
    this.connection?.close(reason);
    this.connection = undefined;
    this.unconfirmed = [];
    this.unconfirmedBytes = 0;
    this.router = new FlowRouter(this.options.windowBytes);
    this.noteProgress();
  }

  private dial(): void {
    this.state = 'dialing';
    this.modules.dial(this).catch((error: unknown) => {
      if (this.state !== 'dialing') return;
      this.modules.failed(messageOf(error));
      this.dialLater(messageOf(error));
    });
  }

  private dialLater(reason: string): void {
    this.lastFailure = reason;
    this.state = 'idle';
    this.beatsUntilDial = this.redialBeats;
    this.redialBeats = Math.min(2 * this.redialBeats, REDIAL_BEATS_MAX);
  }
}

export function isAppendEntries(item: PeerItem): boolean {
  return item.kind === 'raft' && item.message.kind === 'append-entries';
}
