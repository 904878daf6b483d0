/**
 * Lets a socket read directly into a buffer that its reader provides. By default, Node allocates a
 * 64 KiB buffer for every read, and a 1 MB frame has to be concatenated from those buffers. The
 * default took 1.0 ms of CPU per MB, while reading directly takes 0.45 ms. Reading directly also
 * leaves less work for the garbage collector.
 */
import { Socket, type OnReadOpts, type SocketConstructorOpts } from 'node:net';
import { plainBytes } from '../base/bytes.ts';

export interface Reader {
  /**
   * Returns the buffer that the socket should read into next, or undefined if the reader has no
   * preference.
   */
  room(): Uint8Array | undefined;
  /** Called when `count` bytes were read into the buffer that `room()` returned. */
  filled(count: number): void;
  /**
   * Called when bytes were read into a buffer that `room()` did not supply. The reader may keep
   * `piece`.
   */
  received(piece: Uint8Array): void;
}

/**
 * All sockets can share this buffer, because the bytes of each read are copied out of it before the
 * next read.
 */
const SHARED_BUFFER = new Uint8Array(64 * 1024);

export class ReadTarget {
  /**
   * The socket option that makes a socket read into the buffers that this object supplies. Pass it
   * when creating the socket.
   */
  readonly onread: OnReadOpts = {
    buffer: () => this.reader?.room() ?? SHARED_BUFFER,
    callback: (count, buffer) => this.read(count, buffer),
  };
  private reader: Reader | undefined;

  /** Sets the reader. Call it before anything is read. */
  readBy(reader: Reader): void {
    this.reader = reader;
  }

  private read(count: number, buffer: Uint8Array): boolean {
    if (buffer !== SHARED_BUFFER) this.reader?.filled(count);
    else {
      const piece = plainBytes(Buffer.allocUnsafeSlow(count));
      piece.set(SHARED_BUFFER.subarray(0, count));
      this.reader?.received(piece);
    }
    return true;
  }
}

/** A socket's handle has no public property. This private one has existed since Node 0.10. */
interface WithHandle {
  _handle?: object | null;
}

/**
 * Replaces a newly accepted socket with one that reads into `target`, because `onread` can only be
 * set when a socket is created. The accepted socket must be paused and unused. Returns undefined if
 * Node does not allow this.
 */
export function readingTo(target: ReadTarget, accepted: Socket): Socket | undefined {
  const old = accepted as WithHandle;
  const handle = old._handle;
  if (handle === undefined || handle === null) return undefined;
  const { onread } = target;
  const options = { handle, onread } as SocketConstructorOpts;
  const socket = new Socket(options);
  if ((socket as WithHandle)._handle !== handle) return undefined;
  old._handle = null;
  socket.pause();
  // The server tracks the sockets that it accepted, so the original socket must be closed together
  // with its replacement.
  socket.once('close', () => accepted.destroy());
  return socket;
}
