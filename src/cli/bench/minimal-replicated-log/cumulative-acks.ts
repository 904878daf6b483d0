import type { Socket } from 'node:net';

/** An acknowledgment is the cumulative number of frames received, as a uint32. */
export function encodeCount(count: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(count, 0);
  return bytes;
}

/**
 * Reads acknowledgments from the socket and passes them to `newest`. If several arrive together,
 * only the last one is passed on, because the counts are cumulative.
 */
export function onCounts(socket: Socket, newest: (count: number) => void): void {
  let rest: Buffer = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    const wholeBytes = bytes.length - (bytes.length % 4);
    rest = bytes.subarray(wholeBytes);
    if (wholeBytes > 0) newest(bytes.readUInt32BE(wholeBytes - 4));
  });
}

/** Returns the highest frame count that a majority of the replicas has acknowledged. */
export function majorityCount(counts: readonly number[]): number {
  const descending = counts.toSorted((a, b) => b - a);
  return descending[Math.floor(counts.length / 2)] ?? 0;
}
