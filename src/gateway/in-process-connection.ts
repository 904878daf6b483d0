import { joinChunks } from '../base/bytes.ts';
import type { Address, Connection, ConnectionHandlers } from '../platform/network.ts';

export interface InProcessConnectionOptions {
  /** The broker of a test cluster that this end belongs to. */
  readonly node?: number;
  readonly remote: Address;
  /**
   * Returns true while the link is cut, in which case no data arrives at this end of the
   * connection.
   */
  readonly isCut?: () => boolean;
  /** Called when this end of the connection has closed and has no more data to deliver. */
  readonly gone?: () => void;
  /** Replaces `setImmediate`, for the simulator. */
  readonly later?: (work: () => void) => unknown;
}

type Arrival =
  | { readonly kind: 'frame'; readonly bytes: Uint8Array }
  | { readonly kind: 'end'; readonly reason: string };

const HIGH_MARK_BYTES = 8 * 1024 * 1024;
const LOW_MARK_BYTES = 1024 * 1024;
/**
 * The connection is closed when this many bytes are buffered. That happens only if the sender
 * ignores backpressure, which `send` signals by returning false.
 */
const BUFFERED_BYTES_MAX = 136 * 1024 * 1024;

/**
 * One end of a connection. Received chunks are buffered here, and delivered in a later turn of the
 * event loop, as from a socket.
 */
export class InProcessConnection implements Connection {
  readonly node: number | undefined;
  readonly remote: Address;
  private peer: InProcessConnection | undefined;
  private handlers: ConnectionHandlers | undefined;
  private arrivals: Arrival[] = [];
  private arrivedBytes = 0;
  private isPaused = false;
  private isWaking = false;
  private wantsDrained = false;
  private closeReason: string | undefined;
  private readonly options: InProcessConnectionOptions;
  private readonly later: (work: () => void) => unknown;

  constructor(options: InProcessConnectionOptions) {
    this.options = options;
    this.later = options.later ?? ((work) => setImmediate(work));
    this.node = options.node;
    this.remote = options.remote;
  }

  join(peer: InProcessConnection): void {
    this.peer = peer;
  }

  get bufferedBytes(): number {
    return this.peer?.arrivedBytes ?? 0;
  }

  handle(handlers: ConnectionHandlers): void {
    const isTakenOver = this.handlers !== undefined;
    this.handlers = handlers;
    if (isTakenOver) return;
    if (this.closeReason === undefined) this.wake();
    else this.notifyClosed(this.closeReason);
  }

  send(chunks: readonly Uint8Array[]): boolean {
    if (this.closeReason !== undefined) return false;
    this.peer?.arrive({ kind: 'frame', bytes: joinChunks(chunks) });
    if (this.bufferedBytes < HIGH_MARK_BYTES) return true;
    this.wantsDrained = true;
    if (this.bufferedBytes > BUFFERED_BYTES_MAX) {
      this.peer?.reset();
      this.finish('the peer is reading too slowly');
    }
    return false;
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.wake();
  }

  close(reason: string): void {
    if (this.closeReason !== undefined) return;
    this.peer?.arrive({ kind: 'end', reason: 'the peer closed the connection' });
    this.finish(reason);
  }

  /**
   * Simulates the death of this end's process. The other end receives what was already sent, and
   * then the close. This end's handlers are no longer called.
   */
  die(): void {
    this.handlers = undefined;
    if (this.closeReason === undefined) {
      this.peer?.arrive({ kind: 'end', reason: 'the peer reset the connection' });
    }
    this.finish('this process is dead');
  }

  /**
   * Schedules the delivery of buffered data to this end's handlers. Call this when data arrives, or
   * when delivery may have become possible again.
   */
  wake(): void {
    if (this.isWaking || this.arrivals.length === 0) return;
    this.isWaking = true;
    this.later(() => {
      this.isWaking = false;
      this.deliver();
    });
  }

  private arrive(arrival: Arrival): void {
    // A closed end drops everything it receives, so nothing is buffered for it.
    if (this.closeReason !== undefined) return;
    this.arrivals.push(arrival);
    if (arrival.kind === 'frame') this.arrivedBytes += arrival.bytes.length;
    this.wake();
  }

  private deliver(): void {
    let taken = 0;
    while (
      taken < this.arrivals.length &&
      !this.isPaused &&
      this.handlers !== undefined &&
      !this.options.isCut?.()
    ) {
      const arrival = this.arrivals[taken]!;
      taken += 1;
      if (arrival.kind === 'end') return this.finish(arrival.reason);
      this.arrivedBytes -= arrival.bytes.length;
      this.handlers.frame(arrival.bytes);
      if (this.closeReason !== undefined) return;
    }
    this.arrivals.splice(0, taken);
    if (taken === 0) return;
    if (this.peer?.closeReason === undefined) this.peer?.handlers?.written?.();
    this.peer?.flowed();
  }

  private flowed(): void {
    if (!this.wantsDrained || this.bufferedBytes > LOW_MARK_BYTES) return;
    this.wantsDrained = false;
    this.later(() => {
      if (this.closeReason === undefined) this.handlers?.drained?.();
    });
  }

  private reset(): void {
    if (this.closeReason === undefined) this.finish('the peer reset the connection');
  }

  private finish(reason: string): void {
    if (this.closeReason === undefined) this.notifyClosed(reason);
    this.closeReason ??= reason;
    this.arrivals = [];
    this.arrivedBytes = 0;
    this.options.gone?.();
    this.peer?.flowed();
  }

  /** Runs in a later turn of the event loop, so that callbacks are never invoked synchronously. */
  private notifyClosed(reason: string): void {
    this.later(() => this.handlers?.closed(reason));
  }
}
