/**
 * The internal handle of a Node socket, which shows how far a write has progressed. Node's own
 * socket timeout uses it for the same purpose. For a TLS socket, the progress is on the underlying
 * handle, `_parent`.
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
 * Returns how many bytes the socket has passed to the kernel so far, including the part of a large
 * write that has already been sent. The socket's public counters do not show the progress of an
 * unfinished write.
 */
export function takenBytesOf(socket: WritingSocket): number {
  const { _handle: own } = socket;
  const { bytesWritten = 0, writeQueueSize = 0 } = own?._parent ?? own ?? {};
  return bytesWritten - writeQueueSize;
}
