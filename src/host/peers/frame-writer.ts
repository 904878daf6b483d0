/** Packs the items that wait for one connection into frames, as fast as the connection takes them. */
import { itemBytes, payloadBytes, type PeerItem } from '../wire/peer-item.ts';
import type { Piece } from '../wire/snapshot-chunks.ts';
import { SendQueue } from './send-queue.ts';

/**
 * The size limit for combining queued messages into one frame. If the connection drops, a partly
 * sent frame is lost entirely. On a slow link, small frames limit how much has to be resent.
 */
export const JOINED_BYTES_MAX = 1 << 20;
/**
 * How many full frames are put in the connection's send buffer at a time. The number is low,
 * because nothing can overtake them there.
 */
export const FRAMES_AHEAD = 3;

export interface FrameSink {
  /** How much more the connection should be given at the moment. */
  spaceBytes(): number;
  sendFrame(items: readonly PeerItem[]): void;
}

export class FrameWriter {
  readonly queue = new SendQueue();
  /** The remaining pieces of a long frame that is being sent. */
  unsentPieces: Iterator<Piece> | undefined;
  private readonly joinedBytesMax: number;
  private readonly sink: FrameSink;

  constructor(joinedBytesMax: number, sink: FrameSink) {
    this.joinedBytesMax = joinedBytesMax;
    this.sink = sink;
  }

  get isBacklogged(): boolean {
    return this.queue.isBacklogged || this.unsentPieces !== undefined;
  }

  add(item: PeerItem): void {
    this.queue.add(item, this.sink.spaceBytes());
  }

  /** Writes the items that are ready, and fills them up to `spaceBytes` from the backlog. */
  flush(spaceBytes: number): void {
    if (this.queue.bytes === 0) return;
    const outbox = this.queue.take(spaceBytes);
    if (outbox.length === 0) return;
    if (outbox.length === 1) return this.sink.sendFrame(outbox);
    let first = 0;
    let [headers, payloads] = [0, 0];
    for (const [at, item] of outbox.entries()) {
      const payload = payloadBytes(item);
      const header = itemBytes(item) - payload;
      const isFull =
        payloads + payload > this.joinedBytesMax || headers + header > JOINED_BYTES_MAX;
      if (at > first && isFull) {
        this.sink.sendFrame(outbox.slice(first, at));
        first = at;
        [headers, payloads] = [0, 0];
      }
      headers += header;
      payloads += payload;
    }
    this.sink.sendFrame(first === 0 ? outbox : outbox.slice(first));
  }

  /** Fills the connection's send buffer. A snapshot and the queue take turns. */
  sendBacklog(): void {
    while (this.isBacklogged && this.sink.spaceBytes() > 0) {
      const next = this.unsentPieces?.next();
      if (next?.done === false) this.sink.sendFrame([next.value]);
      else this.unsentPieces = undefined;
      this.flush(this.joinedBytesMax);
    }
  }

  /** Passes all unsent items to `add`, and the unsent pieces to the other writer. */
  handOver(to: FrameWriter, add: (item: PeerItem) => void): void {
    to.unsentPieces ??= this.unsentPieces;
    this.unsentPieces = undefined;
    for (const item of this.queue.take(Infinity)) add(item);
  }

  clear(): void {
    this.unsentPieces = undefined;
    this.queue.clear();
  }
}
