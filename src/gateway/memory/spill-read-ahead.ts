/**
 * Reads frames back from the spill file. A read takes a turn of the event loop, and so does a write
 * to a TLS socket, so one slice at a time would limit a client to a few MB/s on a busy broker.
 *
 * The reads of a frame therefore double while the client takes all of them. A socket gets a whole
 * read or single slices, as its queue decides. Those that it does not take soon are dropped.
 */
import { joinChunks } from '../../base/bytes.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Extent, SpillFile } from './spill-file.ts';

const READ_SLICES_MAX = 16;
/** For all reads of more than one slice together. */
const HELD_SLICES_MAX = 128;
const KEEP_MS = 20;
/** After a drop, this many reads do not grow, or a slow client would cause every byte to be read twice. */
const STEADY_READS = 16;

export type HasRoom = (bytes: number) => boolean;

interface Reader {
  nextSlices: number;
  steadyReads: number;
  /** What the last read counts toward the limit, and how much of it the client has taken. */
  heldSlices: number;
  takenSlices: number;
  rest?: Uint8Array | undefined;
  timer?: Timer;
}

export class SpillReadAhead {
  private readonly file: SpillFile;
  private readonly clock: Clock;
  private readonly readers = new WeakMap<Extent, Reader>();
  private heldSlices = 0;

  constructor(file: SpillFile, clock: Clock) {
    this.file = file;
    this.clock = clock;
  }

  /** One or more slices. An extent must be read in order, with one call at a time. */
  read(extent: Extent, at: number, hasRoom: HasRoom): Uint8Array | Promise<Uint8Array> {
    const { blockBytes } = extent;
    const reader = this.readerOf(extent);
    if (reader.rest) return this.take(reader, reader.rest, blockBytes);
    const leftSlices = Math.ceil((extent.bytes - at) / blockBytes);
    const freeSlices = Math.max(HELD_SLICES_MAX - this.heldSlices, 1);
    const slices = Math.min(reader.nextSlices, leftSlices, freeSlices);
    reader.takenSlices = 0;
    reader.heldSlices = slices > 1 ? slices : 0;
    this.heldSlices += reader.heldSlices;
    return this.file.read(extent, at, slices).then(
      (bytes) => {
        if (slices === 1 || hasRoom(bytes.length)) {
          this.tookAll(reader);
          return bytes;
        }
        reader.timer = this.clock.setTimer(KEEP_MS, () => this.drop(reader));
        return this.take(reader, bytes, blockBytes);
      },
      (error: unknown) => {
        this.release(reader);
        throw error;
      },
    );
  }

  private readerOf(extent: Extent): Reader {
    const reader = this.readers.getOrInsertComputed(extent, () => ({
      nextSlices: 1,
      steadyReads: 0,
      heldSlices: 0,
      takenSlices: 0,
    }));
    return reader;
  }

  /** Returns a copy, because a view would keep the whole read in memory while the socket waits. */
  private take(reader: Reader, bytes: Uint8Array, sliceBytes: number): Uint8Array {
    reader.takenSlices += 1;
    if (bytes.length > sliceBytes) reader.rest = bytes.subarray(sliceBytes);
    else this.tookAll(reader);
    return joinChunks([bytes.subarray(0, sliceBytes)]);
  }

  private tookAll(reader: Reader): void {
    if (reader.steadyReads > 0) reader.steadyReads -= 1;
    else reader.nextSlices = Math.min(2 * reader.nextSlices, READ_SLICES_MAX);
    this.release(reader);
  }

  private drop(reader: Reader): void {
    reader.nextSlices = reader.takenSlices;
    reader.steadyReads = STEADY_READS;
    this.release(reader);
  }

  private release(reader: Reader): void {
    reader.timer?.cancel();
    this.heldSlices -= reader.heldSlices;
    reader.heldSlices = 0;
    reader.rest = undefined;
  }
}
