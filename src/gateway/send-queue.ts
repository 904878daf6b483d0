/**
 * The outgoing frames of one client. While the connection is congested, responses are held here
 * instead of being added to its buffer. A client that reads nothing for too long, or leaves too
 * much unread, is disconnected. A client that reads slowly but steadily is not.
 */
import type { Clock } from '../platform/clock.ts';
import type { Connection } from '../platform/network.ts';
import { SlowReaderDetector } from './slow-reader-detector.ts';

export interface OutboxLimits {
  /**
   * The limit for unsent responses, both in the socket buffer and queued behind it. A client that
   * leaves more unread is disconnected.
   */
  readonly unsentBytesMax: number;
  /**
   * The stall timeout: a client that reads almost nothing for this long while its connection is
   * congested is disconnected.
   */
  readonly stallMsMax: number;
  /** While more bytes than this are unsent, subscriptions push no more records. */
  readonly pushBytesMax: number;
}

interface OutboxOwner {
  giveUp(reason: string): void;
  /**
   * Called when all pending frames have been written to the network. `seconds` is how long the
   * oldest of them waited.
   */
  tookToSend(seconds: number): void;
}

/**
 * If the only unsent data is records for subscriptions, the stall timeout (`stallMsMax`) is
 * multiplied by this factor. The kernel and proxies can buffer several megabytes of these records.
 * Once those buffers are full, they accept nothing until the client has read a large part of the
 * data. So a client can look stalled for a long time even though it is reading.
 */
export const PUSH_TIMEOUT_FACTOR = 4;

type OutgoingConnection = Pick<Connection, 'send' | 'bufferedBytes' | 'takenBytes'> & {
  /**
   * True if too many frames are waiting to be sent, regardless of their size. Subscriptions push no
   * more records while this is true.
   */
  readonly isBackedUp?: boolean;
};

export class SendQueue {
  private readonly connection: OutgoingConnection;
  private readonly clock: Clock;
  private readonly limits: OutboxLimits;
  private readonly owner: OutboxOwner;
  /** The queued frames. If they exceed `unsentBytesMax`, the session is closed. */
  private frames: (readonly Uint8Array[])[] = [];
  private heldBytes = 0;
  private passedBytes = 0;
  private congested = false;
  private readonly stall: SlowReaderDetector;
  /**
   * The time at which the current backlog of unsent data began. Undefined once everything has been
   * written to the network.
   */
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
    this.stall = new SlowReaderDetector(clock, {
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

  /**
   * True if more records can be pushed to the client. `bytes` is the amount already reserved for
   * reads that are still in progress.
   */
  hasCapacityWith(bytes: number): boolean {
    if (this.congested || this.connection.isBackedUp === true) return false;
    return this.unsentBytes + bytes < this.limits.pushBytesMax;
  }

  /**
   * Called when a subscription has records to push but the queue is full. Starts the timeout that
   * disconnects the client if it reads nothing.
   */
  awaitCapacity(): void {
    this.watchStall();
  }

  /** Called when data has left the connection's buffer. */
  written(): void {
    if (this.sendingSinceMs !== undefined && this.unsentBytes === 0) {
      this.owner.tookToSend((this.clock.monotonic() - this.sendingSinceMs) / 1000);
      this.sendingSinceMs = undefined;
    }
    if (this.stall.isRunning && this.hasCapacityWith(0)) this.stall.stop();
  }

  /** Sends or queues a frame, and returns its size in bytes. */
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
    this.stall.start(this.limits.stallMsMax * (this.congested ? 1 : PUSH_TIMEOUT_FACTOR));
  }
}

function bytesOf(chunks: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const chunk of chunks) bytes += chunk.length;
  return bytes;
}
