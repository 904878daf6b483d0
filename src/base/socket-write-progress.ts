/**
 * The internal handle of a Node socket. Node's own socket timeout also reads this handle to see
 * whether a write is progressing. For a TLS socket, that progress is visible only on `_parent`.
 */
interface Handle {
  readonly bytesWritten?: number;
  readonly writeQueueSize?: number;
  readonly _parent?: Handle | null;
}

/** A Node socket, or a stream that replaces one in a test. */
export interface WritingSocket {
  readonly _handle?: Handle | null;
}

/**
 * The bytes that the network has accepted so far. The socket itself counts a large write only when
 * it is complete.
 */
export function takenBytesOf(socket: WritingSocket): number {
  const { _handle: own } = socket;
  const { bytesWritten = 0, writeQueueSize = 0 } = own?._parent ?? own ?? {};
  return bytesWritten - writeQueueSize;
}
