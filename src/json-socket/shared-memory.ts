/**
 * Bounds the records that JSON sockets hold. Each socket has a small share of its own, so small
 * records never wait. Whatever exceeds it comes from a pool, for which sockets wait in order.
 *
 * A member decides how long it keeps a record. So that slow ones do not set the pace of the others, a
 * socket gets one record, or its equal share of the pool, even if the pool is used up.
 */
import type { Clock } from '../platform/clock.ts';

const OWN_BYTES = 128 * 1024;
/** A waiting member asks at least once a second. One that has stopped asking loses its place. */
const PLACE_MS = 3000;
/** Those records and shares may fill the pool this many times. */
const OVERDRAFT_FACTOR = 8;

export class SharedMemory {
  private readonly poolBytes: number;
  private readonly clock: Clock;
  private readonly held = new Map<object, number>();
  private readonly waiting = new Map<object, { bytes: number; askedMs: number }>();
  private pooledBytes = 0;
  /** How many sockets use the pool. */
  private holders = 0;

  constructor(poolBytes: number, clock: Clock) {
    this.poolBytes = poolBytes;
    this.clock = clock;
  }

  /** Sets how much the socket holds. */
  hold(socket: object, bytes: number): void {
    this.pooledBytes += pooled(bytes) - pooled(this.held.get(socket) ?? 0);
    this.holders += Math.sign(pooled(bytes)) - Math.sign(pooled(this.held.get(socket) ?? 0));
    if (bytes === 0) this.held.delete(socket);
    else this.held.set(socket, bytes);
  }

  /** True if the socket should take nothing more for now. */
  isFull(socket: object): boolean {
    if (this.pooledBytes < this.poolBytes || this.isWithinShare(socket, 0)) return false;
    return pooled(this.held.get(socket) ?? 0) > 0;
  }

  /** The socket keeps its place in the queue until it takes the bytes, if it keeps asking. */
  hasRoom(socket: object, bytes: number): boolean {
    if (pooled((this.held.get(socket) ?? 0) + bytes) === 0 || this.isWithinShare(socket, bytes))
      return true;
    const nowMs = this.clock.monotonic();
    let freeBytes = this.poolBytes - this.pooledBytes;
    for (const [other, wanted] of this.waiting) {
      if (other === socket || freeBytes <= 0) break;
      if (nowMs - wanted.askedMs > PLACE_MS) this.waiting.delete(other);
      else freeBytes -= wanted.bytes;
    }
    this.waiting.set(socket, { bytes, askedMs: nowMs });
    return freeBytes > 0;
  }

  /** Counts bytes for which `hasRoom` was true, until the next call of `hold`. */
  take(socket: object, bytes: number): void {
    const heldBytes = (this.held.get(socket) ?? 0) + bytes;
    if (pooled(heldBytes) > 0) this.waiting.delete(socket);
    this.hold(socket, heldBytes);
  }

  remove(socket: object): void {
    this.waiting.delete(socket);
    this.hold(socket, 0);
  }

  private isWithinShare(socket: object, bytes: number): boolean {
    if (this.pooledBytes >= OVERDRAFT_FACTOR * this.poolBytes) return false;
    const heldBytes = this.held.get(socket) ?? 0;
    return pooled(heldBytes) === 0 || pooled(heldBytes + bytes) <= this.poolBytes / this.holders;
  }
}

function pooled(bytes: number): number {
  return Math.max(bytes - OWN_BYTES, 0);
}
