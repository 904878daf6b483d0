/**
 * What goes out to one client. While the connection is congested, answers are held here instead of being pushed
 * into its buffer; a client that reads nothing for too long, or leaves too much unread, is given up. One that reads
 * slowly, and on and on, is not.
 */
import type { Clock } from '../platform/clock.ts';
import type { Connection } from '../platform/network.ts';
import { SlowReaderWatch } from './slow-reader-watch.ts';

export interface OutboxLimits {
  /** Buffered and held answers together; a reader that leaves more unread is closed. */
  readonly unsentBytesMax: number;
  /** How long the client may take next to nothing while the connection is congested. */
  readonly stallMsMax: number;
  /** The limit for unsent bytes. Above it, subscriptions send nothing more. */
  readonly pushBytesMax: number;
}

interface OutboxOwner {
  giveUp(reason: string): void;
  /** The network has taken everything; the first of it waited for so long. */
  tookToSend(seconds: number): void;
}

/**
 * While there is only no room for what subscriptions have to send, so many times as long: the kernel and proxies may hold some
 * megabytes, and take nothing more before a good part of them is read.
 */
const PUSH_PATIENCE = 4;

type OutgoingConnection = Pick<Connection, 'send' | 'bufferedBytes' | 'takenBytes'> & {
  /** So many frames wait that more would congest it, however few bytes they have. */
  readonly isBackedUp?: boolean;
};

export class Outbox {
  private readonly connection: OutgoingConnection;
  private readonly clock: Clock;
  private readonly limits: OutboxLimits;
  private readonly owner: OutboxOwner;
  /** Bounded in bytes: beyond `unsentBytesMax` the session ends. */
  private frames: (readonly Uint8Array[])[] = [];
  private heldBytes = 0;
  private passedBytes = 0;
  private congested = false;
  private readonly stall: SlowReaderWatch;
  /** When the first frame was passed on that the network has not taken yet. */
  private sendingSinceMs: number | undefined;

  constructor(
    connection: OutgoingConnection,
    clock: Clock,
    limits: OutboxLimits,
    owner: OutboxOwner,
  ) {
    this.connection = connection;
    this.clock = clock;
    this.limits = limits;
    this.owner = owner;
    this.stall = new SlowReaderWatch(clock, {
      takenBytes: () => connection.takenBytes ?? this.passedBytes - connection.bufferedBytes,
      giveUp: (reason) => owner.giveUp(reason),
    });
  }

  get isCongested(): boolean {
    return this.congested;
  }

  get unsentBytes(): number {
    return this.heldBytes + this.connection.bufferedBytes;
  }

  /** Whether there is room for pushed records, in addition to so many bytes that will come soon. */
  hasRoomBeside(bytes: number): boolean {
    if (this.congested || this.connection.isBackedUp === true) return false;
    return this.unsentBytes + bytes < this.limits.pushBytesMax;
  }

  /** Something waits for room: from now on a client that makes none is stalled. */
  awaitRoom(): void {
    this.watchStall();
  }

  /** Something has left the buffer. */
  written(): void {
    if (this.sendingSinceMs !== undefined && this.unsentBytes === 0) {
      this.owner.tookToSend((this.clock.monotonic() - this.sendingSinceMs) / 1000);
      this.sendingSinceMs = undefined;
    }
    if (this.stall.isRunning && this.hasRoomBeside(0)) this.stall.stop();
  }

  /** Returns the bytes of the frame. */
  send(chunks: readonly Uint8Array[]): number {
    const bytes = bytesOf(chunks);
    if (this.congested) {
      this.frames.push(chunks);
      this.heldBytes += bytes;
    } else {
      this.pass(chunks);
    }
    if (this.unsentBytes > this.limits.unsentBytesMax) {
      this.owner.giveUp(`slow reader: more than ${this.limits.unsentBytesMax} bytes unread`);
    }
    return bytes;
  }

  drained(): void {
    this.congested = false;
    this.stall.stop();
    const frames = this.frames;
    let sent = 0;
    while (sent < frames.length && !this.congested) {
      const chunks = frames[sent]!;
      sent += 1;
      this.heldBytes -= bytesOf(chunks);
      this.pass(chunks);
    }
    this.frames = frames.slice(sent);
  }

  stop(): void {
    this.stall.stop();
    this.frames = [];
    this.heldBytes = 0;
  }

  private pass(chunks: readonly Uint8Array[]): void {
    this.sendingSinceMs ??= this.clock.monotonic();
    this.passedBytes += bytesOf(chunks);
    if (this.connection.send(chunks)) return;
    this.congested = true;
    this.stall.stop();
    this.watchStall();
  }

  private watchStall(): void {
    this.stall.start(this.limits.stallMsMax * (this.congested ? 1 : PUSH_PATIENCE));
  }
}

function bytesOf(chunks: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const chunk of chunks) bytes += chunk.length;
  return bytes;
}
