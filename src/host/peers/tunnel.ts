/**
 * A tunnel through which one broker relays a client's connection to another broker. Each tunnel has
 * its own connection between the two brokers, and passes the client's bytes on unchanged.
 *
 * There are also two control messages. `close` ends the tunnel and gives the reason. `drain` asks
 * the other side to finish the requests in flight and then close.
 */
import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import type { Connection, ConnectionHandlers } from '../../platform/network.ts';
import type { HandshakeTarget } from './handshake.ts';
import type { PassedClient } from './handshake-frame-codec.ts';

export interface TunnelListener {
  /**
   * Called when both brokers have completed the handshake. The tunnel's handlers must be set by
   * then.
   */
  readonly opened: () => void;
  /**
   * Called when the broker at the other end of the tunnel asks this broker to finish the requests
   * in flight and then close the tunnel.
   */
  readonly draining: () => void;
  /** Called once, whichever side ended the tunnel. */
  readonly ended: () => void;
}

const BYTES = Uint8Array.of(0);
const KIND_BYTES = 0;
const KIND_CLOSE = 1;
const KIND_DRAIN = 2;

export class Tunnel implements Connection, HandshakeTarget {
  /**
   * Identifies the client whose connection is tunneled. Both ends of the tunnel have the same
   * value.
   */
  readonly remote: PassedClient;
  private readonly listener: TunnelListener;
  private connection: Connection | undefined;
  private handlers: ConnectionHandlers | undefined;
  private state: 'opening' | 'open' | 'ended' = 'opening';
  private readonly early: (readonly Uint8Array[])[] = [];
  private theirCode: number | undefined;

  constructor(client: PassedClient, listener: TunnelListener) {
    this.remote = client;
    this.listener = listener;
  }

  /** The code with which the other side closed. Undefined if it gave none. */
  get closeCode(): number | undefined {
    return this.theirCode;
  }

  get certifiedName(): string | undefined {
    return this.remote.certifiedName;
  }

  get bufferedBytes(): number {
    return this.connection?.bufferedBytes ?? 0;
  }

  handle(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
  }

  /**
   * Chunks sent before the tunnel is open are buffered, and the result is false to signal
   * backpressure.
   */
  send(chunks: readonly Uint8Array[]): boolean {
    if (this.state === 'ended') return true;
    if (this.connection !== undefined) return this.connection.send([BYTES, ...chunks]);
    this.early.push(chunks);
    return false;
  }

  pause(): void {
    this.connection?.pause();
  }

  resume(): void {
    this.connection?.resume();
  }

  close(reason: string, code = 0): void {
    if (this.state === 'ended') return;
    const writer = new ByteWriter(64).uint8(KIND_CLOSE).uint16(code).string(reason);
    this.connection?.send([writer.finish()]);
    this.end(reason);
  }

  /** Asks the other side to finish its requests and then close. */
  drain(): void {
    if (this.state === 'open') this.connection!.send([Uint8Array.of(KIND_DRAIN)]);
  }

  attach(connection: Connection): void {
    if (this.state === 'ended') return connection.close('the client disconnected');
    this.connection = connection;
    connection.handle({
      frame: (frame) => this.received(frame),
      written: () => this.handlers?.written?.(),
      drained: () => this.handlers?.drained?.(),
      closed: (reason) => this.end(reason),
    });
    this.state = 'open';
    this.listener.opened();
    for (const chunks of this.early.splice(0)) this.send(chunks);
  }

  private received(frame: Uint8Array): void {
    if (this.state !== 'open') return;
    const kind = frame[0];
    if (kind === KIND_BYTES) return this.handlers?.frame(frame.subarray(1));
    if (kind === KIND_DRAIN) return this.listener.draining();
    try {
      this.closedByThem(kind, frame);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.end(error.message);
    }
  }

  disconnected(_connection: Connection, reason: string): void {
    this.end(reason);
  }

  /**
   * Ends the tunnel without notifying the other side, for example when it could not be opened or
   * the other broker is gone.
   */
  end(reason: string): void {
    if (this.state === 'ended') return;
    this.state = 'ended';
    this.connection?.close(reason);
    this.listener.ended();
    this.handlers?.closed(reason);
  }

  private closedByThem(kind: number | undefined, frame: Uint8Array): void {
    if (kind !== KIND_CLOSE) throw new MalformedBytes('unknown tunnel frame kind');
    const reader = new ByteReader(frame.subarray(1));
    this.theirCode = reader.uint16() || undefined;
    this.end(reader.string());
  }
}
