/**
 * Ordered frames over connections, with backpressure. Used between brokers and, through the gateway
 * sessions, with clients. A frame arrives whole or not at all, and the frames of one connection
 * arrive in order.
 */
export interface Network {
  /** Rejects with a NetworkFault of kind address-in-use when the port is taken. Port 0 picks a free one. */
  listen(address: Address, accept: (connection: Connection) => void): Promise<Listener>;
  connect(address: Address): Promise<Connection>;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Listener {
  readonly address: Address;
  close(): Promise<void>;
}

export const NO_ANSWER = 'the peer has stopped responding';

/**
 * The owner of a connection must set these handlers immediately after receiving the connection,
 * before any other code runs.
 */
export interface ConnectionHandlers {
  frame(frame: Uint8Array): void;
  /** Called once, whichever side ended the connection. No other handler is called after it. */
  closed(reason: string): void;
  /** A frame was rejected, for example because it is too large. `closed` follows. */
  refused?(why: Error): void;
  /** `bufferedBytes` fell to the low-water mark after `send` had returned false. */
  drained?(): void;
  /**
   * Called every time that bytes leave the send buffer, so it is called often. It lets a sender
   * track progress without filling the buffer. `drained` cannot do that, because it is called only
   * after `send` has returned false.
   */
  written?(): void;
  /**
   * Called when the peer shows that it is alive, for example by sending part of a frame or a
   * WebSocket ping. Not every transport calls this handler.
   */
  alive?(): void;
}

export interface Connection {
  readonly remote: Address;
  /**
   * The user named in the client's certificate. Undefined if no certificate was presented or
   * requested.
   */
  readonly certifiedName?: string | undefined;
  /**
   * Returns true if the connecting broker's certificate is valid for `host`. The function is absent
   * if the certificate does not need to be checked against a host name.
   */
  readonly isFor?: ((host: string) => boolean) | undefined;
  /** True for TLS. Node then keeps a buffer as large as the largest write, until the socket closes. */
  readonly isEncrypted?: boolean | undefined;
  /** True once the connection has ended because the peer stopped responding. */
  readonly isLost?: boolean | undefined;
  /** While this is above 0, a call of `written` is still to come. */
  readonly bufferedBytes: number;
  /**
   * The total number of bytes sent so far, including partly sent frames. It is used to detect a
   * slow reader. If it is undefined, callers measure progress by how much `bufferedBytes` shrinks.
   */
  readonly takenBytes?: number | undefined;
  /**
   * Returns true if any bytes have been received or sent since the last call, even if they are only
   * part of a frame. The method is absent if the transport cannot tell.
   */
  hasMoved?(): boolean;
  /**
   * True if the transport hides partially received frames, as a browser's WebSocket does. The
   * connection then looks idle until the whole frame has arrived.
   */
  readonly showsOnlyFrames?: boolean;
  /**
   * True while a frame is arriving or waits for memory. The transport closes the connection if the
   * sender stops.
   */
  readonly isReceivingFrame?: boolean;
  /**
   * Sets the handlers. New handlers replace the old ones and receive all events not delivered yet.
   */
  handle(handlers: ConnectionHandlers): void;
  /**
   * Sends the chunks as one frame. If this returns false, the frame is queued but the caller should
   * wait for `drained`. The chunks must not change afterward.
   */
  send(chunks: readonly Uint8Array[]): boolean;
  /**
   * Sends the next part of a frame at once. `at` is its position among the `frameBytes`. No other
   * frame may be sent before the last part.
   */
  sendPart?(part: Uint8Array, at: number, frameBytes: number): void;
  /** Writes the sent frames at once, if the transport would hold them until the end of the turn. */
  uncork?(): void;
  /** Limits the size of subsequent frames. Cannot exceed the transport's own limit. */
  limitFrames?(bytesMax: number): void;
  pause(): void;
  resume(): void;
  /** Reads and drops all further input unparsed, so that no frame can close the connection. */
  discardInput?(): void;
  close(reason: string): void;
  /** Like `close`, but the peer sees a socket error, unless it uses TLS. Absent if the transport cannot do that. */
  closeWithReset?(reason: string): void;
}

export type NetworkFaultKind =
  | 'address-in-use'
  | 'refused'
  | 'unreachable'
  | 'not-permitted'
  /** The peer responds, but not with TLS, or one side does not accept the other's certificate. */
  | 'not-secured';

export class NetworkFault extends Error {
  override readonly name = 'NetworkFault';

  readonly kind: NetworkFaultKind;

  constructor(kind: NetworkFaultKind, message: string) {
    super(message);
    this.kind = kind;
  }
}
