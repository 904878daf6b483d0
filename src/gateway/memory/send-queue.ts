/**
 * The outgoing frames of one client, on any protocol.
 *
 * A frame goes to the socket whole while the sockets' part of the memory for responses has room.
 * Otherwise it waits here, where it can move to a file, and the socket gets it in slices.
 *
 * A client that reads nothing for too long, or leaves too much unread, is disconnected. A client
 * that reads slowly but steadily is not.
 */
import { joinChunks } from '../../base/bytes.ts';
import { sizeOf } from '../../partition/reader.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Connection } from '../../platform/network.ts';
import type { ResponseMemory } from './response-memory.ts';
import { TlsBuffer } from './tls-buffer.ts';
import type { FrameOwner, UnsentFrame } from './unsent-frames.ts';

export interface SendQueueLimits {
  /** A client that leaves more than this unread, in its socket and here, is disconnected. */
  readonly unsentBytesMax: number;
  /** A client that reads almost nothing for this long while it is congested is disconnected. */
  readonly stallMsMax: number;
  /** While more bytes than this are unsent, subscriptions push no more records. */
  readonly pushBytesMax: number;
}

interface SendQueueOwner {
  /** The queue has stopped if `isFinal` is set, so the connection must close. */
  giveUp(reason: string, isFinal: boolean): void;
  /** Called when a slice from the file was sent, which may have made room. */
  flowed(): void;
  /** Called when everything was written to the network, with the wait of the oldest frame. */
  tookToSend?(seconds: number): void;
}

/**
 * If the only unsent data is records for subscriptions, the stall timeout (`stallMsMax`) is
 * multiplied by this factor. The kernel and proxies can buffer several megabytes of these records.
 * Once those buffers are full, they accept nothing until the client has read a large part of the
 * data. So a client can look stalled for a long time even though it is reading.
 */
const PUSH_TIMEOUT_FACTOR = 4;
/** What a client must read within that timeout. Even a very slow link carries this in ten seconds. */
const PROGRESS_BYTES_MIN = 64 * 1024;
/** With this much waiting here, the client counts as congested, as it does with a full socket. */
const CONGESTED = { bytes: 8 * 1024 * 1024, frames: 256 };
/** A smaller frame is copied before it waits, because it would keep a far larger buffer alive. */
const VIEW_BYTES_MIN = 16 * 1024;
/** How long a closed connection may keep sending its buffered data. */
const LINGER_MS = 1000;

export type OutgoingConnection = Pick<
  Connection,
  'send' | 'sendPart' | 'uncork' | 'bufferedBytes' | 'takenBytes' | 'isEncrypted' | 'discardInput'
> & {
  readonly resume?: Connection['resume'];
  readonly remote: { readonly host: string | undefined };
  /** True if too many frames are waiting to be sent, regardless of their size. */
  readonly isBackedUp?: boolean;
  /** Replaces `isEncrypted` if the socket outlives the queue. The connection frees it. */
  readonly tlsBuffer?: TlsBuffer | undefined;
};

export class SendQueue implements FrameOwner {
  private readonly connection: OutgoingConnection;
  private readonly clock: Clock;
  private readonly memory: ResponseMemory;
  private readonly limits: SendQueueLimits;
  private readonly owner: SendQueueOwner;
  private readonly tlsBuffer: TlsBuffer | undefined;
  private stallTimer: Timer | undefined;
  private closeTimer: Timer | undefined;
  /** Set once `close` was called. */
  private closeConnection: ((isBetweenFrames: boolean) => void) | undefined;
  private frames: UnsentFrame[] = [];
  /** The frames from `park` that were not passed to `send` yet. */
  private parked: Set<UnsentFrame> | undefined;
  private queuedBytes = 0;
  private passedBytes = 0;
  /** What the socket's buffer counts toward the memory. */
  private socketBytes = 0;
  private isSocketFull = false;
  private isReading = false;
  private isStopped = false;
  /** Undefined once everything has been written to the network. */
  private sendingSinceMs: number | undefined;

  constructor(
    connection: OutgoingConnection,
    { clock, memory }: { readonly clock: Clock; readonly memory: ResponseMemory },
    limits: SendQueueLimits,
    owner: SendQueueOwner,
  ) {
    this.connection = connection;
    this.clock = clock;
    this.memory = memory;
    this.limits = limits;
    this.owner = owner;
    this.tlsBuffer = connection.isEncrypted ? new TlsBuffer(memory) : connection.tlsBuffer;
  }

  get host(): string | undefined {
    return this.connection.remote.host;
  }

  get isCongested(): boolean {
    const { isSocketFull, queuedBytes, frames } = this;
    return isSocketFull || queuedBytes > CONGESTED.bytes || frames.length > CONGESTED.frames;
  }

  /** True if the socket has been given all frames. */
  get isEmpty(): boolean {
    return this.frames.length === 0;
  }

  get unsentBytes(): number {
    return this.queuedBytes + this.connection.bufferedBytes;
  }

  /** True if more records can be pushed, besides the `bytes` of reads that are in progress. */
  hasCapacityWith(bytes: number): boolean {
    if (this.isSocketFull || !this.isEmpty || this.connection.isBackedUp === true) return false;
    return this.connection.bufferedBytes + bytes < this.limits.pushBytesMax;
  }

  /** Starts the timeout that disconnects the client if it reads nothing while records wait. */
  awaitCapacity(): void {
    if (this.isStopped || this.stallTimer) return;
    const stallMs = this.limits.stallMsMax * (this.isCongested ? 1 : PUSH_TIMEOUT_FACTOR);
    const before = this.takenBytes;
    this.stallTimer = this.clock.setTimer(stallMs, () => {
      this.stallTimer = undefined;
      if (this.takenBytes - before >= PROGRESS_BYTES_MIN) this.awaitCapacity();
      else this.owner.giveUp(`slow reader: too little data read for ${stallMs} ms`, false);
    });
  }

  /** Keeps a frame that must not be sent yet. Like a queued one, it can move to the file. */
  park(chunks: readonly Uint8Array[]): UnsentFrame {
    const frame = this.memory.unsent.add(chunks, sizeOf(chunks), this);
    if (!this.takesFrames) this.memory.unsent.discard(frame);
    else (this.parked ??= new Set()).add(frame);
    return frame;
  }

  /** Sends or queues a frame, and returns its size in bytes. */
  send(frame: readonly Uint8Array[] | UnsentFrame): number {
    const isParked = 'owner' in frame;
    const bytes = isParked ? frame.bytes : sizeOf(frame);
    if (!this.takesFrames) return bytes;
    if (isParked) this.parked?.delete(frame);
    const wasCongested = this.isCongested;
    this.sendingSinceMs ??= this.clock.monotonic();
    if (!isParked && this.isEmpty && this.mayPass(bytes)) this.pass(frame, bytes);
    else {
      this.frames.push(
        isParked ? frame : this.memory.unsent.add(ownIfSmall(frame, bytes), bytes, this),
      );
      this.queuedBytes += bytes;
    }
    this.pump(wasCongested);
    if (this.unsentBytes > this.limits.unsentBytesMax) {
      this.evict(`slow reader: more than ${this.limits.unsentBytesMax} bytes unread`);
    }
    return bytes;
  }

  /** Called when data has left the connection's buffer. */
  written(): void {
    if (this.isStopped) return;
    const wasEmpty = this.isEmpty;
    this.pump(this.isCongested);
    // The next frames should follow in this turn of the event loop, if the kernel takes these.
    if (!wasEmpty) this.connection.uncork?.();
    if (this.sendingSinceMs !== undefined && this.unsentBytes === 0) {
      this.owner.tookToSend?.((this.clock.monotonic() - this.sendingSinceMs) / 1000);
      this.sendingSinceMs = undefined;
    }
    if (this.stallTimer && this.hasCapacityWith(0)) this.endStall();
  }

  drained(): void {
    this.isSocketFull = false;
    this.endStall();
    if (!this.isStopped) this.pump(false);
  }

  evict(reason: string): void {
    this.stop();
    this.owner.giveUp(reason, true);
  }

  /**
   * Sends what is queued, stops, and calls `closeConnection`. Unless `isBetweenFrames`, the socket is
   * in the middle of a frame, and no other may follow. This takes time only if frames are in the
   * file. The client has as long to read them as it has for the data in a closed socket.
   */
  close(closeConnection: (isBetweenFrames: boolean) => void): void {
    if (this.closeConnection) return;
    if (this.isStopped) return closeConnection(this.isBetweenFrames);
    this.closeConnection = closeConnection;
    if (!this.hasFramesInFile) return this.flushAndStop();
    this.closeTimer = this.clock.setTimer(LINGER_MS, () => this.flushAndStop());
    // A client that is blocked in a write reads nothing.
    if (this.connection.discardInput) this.connection.discardInput();
    else this.connection.resume?.();
  }

  /** Drops what is queued. A `close` then waits no longer. */
  stop(): void {
    if (this.isStopped) return;
    this.isStopped = true;
    try {
      this.release();
    } finally {
      this.closeConnection?.(this.isBetweenFrames);
    }
  }

  private get takesFrames(): boolean {
    return !this.isStopped && this.closeConnection === undefined;
  }

  private get hasFramesInFile(): boolean {
    return this.frames.some(({ extent }) => extent);
  }

  private get isBetweenFrames(): boolean {
    return (this.frames[0]?.sentBytes ?? 0) === 0;
  }

  /** Gives the socket what is in memory, which it has a moment to send while it closes. */
  private flushAndStop(): void {
    try {
      while (!this.isEmpty && !this.isStopped && !this.isSocketFull && !this.frames[0]!.extent) {
        const frame = this.frames[0]!;
        if (frame.sentBytes === 0) this.passFirst();
        else this.passSlice(joinChunks(this.memory.unsent.restOf(frame)));
      }
      this.countSocket();
    } finally {
      this.stop();
    }
  }

  private release(): void {
    this.endStall();
    this.closeTimer?.cancel();
    for (const frame of [...this.frames, ...(this.parked ?? [])]) this.memory.unsent.discard(frame);
    // `isBetweenFrames` needs the first frame.
    this.frames.splice(1);
    this.queuedBytes = 0;
    if (this.tlsBuffer !== this.connection.tlsBuffer) this.tlsBuffer?.free();
    const { socketBytes } = this;
    if (socketBytes > 0)
      this.clock.setTimer(LINGER_MS, () => this.memory.changeInSockets(-socketBytes));
  }

  private get takenBytes(): number {
    return this.connection.takenBytes ?? this.passedBytes - this.connection.bufferedBytes;
  }

  private endStall(): void {
    this.stallTimer?.cancel();
    this.stallTimer = undefined;
  }

  private mayPass(bytes: number): boolean {
    const { connection, memory, tlsBuffer } = this;
    if (this.isSocketFull) return false;
    const excessBytes = connection.bufferedBytes + bytes - memory.sliceBytes - this.socketBytes;
    if (excessBytes <= 0 || !connection.sendPart) return true;
    const tlsBytes = tlsBuffer ? this.socketBytes + excessBytes - tlsBuffer.bytes : 0;
    return memory.hasRoomInSockets(excessBytes, tlsBytes);
  }

  /** Only TLS needs several slices in one write. Other sockets take many writes in a turn. */
  private takesSlices(bytes: number): boolean {
    return this.tlsBuffer !== undefined && this.mayPass(bytes);
  }

  private pump(wasCongested: boolean): void {
    while (!this.isEmpty && !this.isSocketFull && !this.isReading && !this.isStopped) {
      const frame = this.frames[0]!;
      if (frame.sentBytes === 0 && !frame.extent && this.mayPass(frame.bytes)) this.passFirst();
      else if (this.connection.bufferedBytes > 0) break;
      else {
        const slice = this.memory.unsent.nextSlice(frame, (bytes) => this.takesSlices(bytes));
        if (slice instanceof Uint8Array) this.passSlice(slice);
        else this.awaitSlice(slice);
      }
    }
    this.countSocket();
    if (this.closeConnection && !this.hasFramesInFile) return this.flushAndStop();
    if (this.isCongested === wasCongested) return;
    this.endStall();
    if (!wasCongested) this.awaitCapacity();
  }

  private awaitSlice(reading: Promise<Uint8Array>): void {
    this.isReading = true;
    reading
      .then((slice) => {
        if (this.isStopped) return;
        const wasCongested = this.isCongested;
        this.isReading = false;
        this.passSlice(slice);
        this.pump(wasCongested);
        this.owner.flowed();
      })
      .catch((error: unknown) => this.isStopped || this.memory.unsent.evict(this, error));
  }

  private passFirst(): void {
    const { chunks, bytes } = this.frames[0]!;
    this.advance(bytes);
    this.pass(chunks, bytes);
  }

  private passSlice(slice: Uint8Array): void {
    const { sentBytes, bytes } = this.frames[0]!;
    this.advance(slice.length);
    if (slice.length === bytes) return this.pass([slice], bytes);
    this.passedBytes += slice.length;
    this.connection.sendPart!(slice, sentBytes, bytes);
  }

  private advance(bytes: number): void {
    const frame = this.frames[0]!;
    frame.sentBytes += bytes;
    this.queuedBytes -= bytes;
    if (frame.sentBytes === frame.bytes) this.memory.unsent.discard(this.frames.shift()!);
  }

  private pass(chunks: readonly Uint8Array[], bytes: number): void {
    this.passedBytes += bytes;
    if (!this.connection.send(chunks)) this.isSocketFull = true;
    this.countSocket();
  }

  private countSocket(): void {
    const bytes = Math.max(this.connection.bufferedBytes - this.memory.sliceBytes, 0);
    if (bytes === this.socketBytes || this.isStopped) return;
    this.memory.changeInSockets(bytes - this.socketBytes);
    this.socketBytes = bytes;
    this.tlsBuffer?.growTo(bytes);
  }
}

function ownIfSmall(chunks: readonly Uint8Array[], bytes: number): readonly Uint8Array[] {
  return bytes < VIEW_BYTES_MIN ? [joinChunks(chunks)] : chunks;
}
