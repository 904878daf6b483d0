/**
 * Makes the partitions take turns at a link that is nearly full. Their windows together can exceed
 * what the link may queue. It would then drop entries, and send those behind the gap for nothing.
 */

/** How much of new writes may pass between two turns, as a multiple of a small message. */
const PASSING_MAX = 64;

export class EntryBudget {
  private readonly smallBytesMax: number;
  private readonly hasSpace: (reservedBytes: number) => boolean;
  /** The entries that are being read, and which the link does not count yet. */
  private reservedBytes = 0;
  private passedBytes = 0;
  private readonly waiting = new Map<object, { bytes: number; resume: () => void }>();

  constructor(smallBytesMax: number, hasSpace: (reservedBytes: number) => boolean) {
    this.smallBytesMax = smallBytesMax;
    this.hasSpace = hasSpace;
  }

  /**
   * Small messages never wait. They use the room that the link keeps for quiet partitions. So do a
   * few new writes, which would otherwise wait for every lagging partition here and in the link.
   */
  tryReserve(bytes: number, isNewWrite = false): boolean {
    if (bytes > this.smallBytesMax) {
      const mayPass = isNewWrite && this.passedBytes + bytes <= PASSING_MAX * this.smallBytesMax;
      if (this.waiting.size === 0 && this.hasSpace(this.reservedBytes)) this.passedBytes = 0;
      else if (mayPass) this.passedBytes += bytes;
      else return false;
    }
    this.reservedBytes += bytes;
    return true;
  }

  /** An owner waits for one reservation at a time. */
  reserve(owner: object, bytes: number): Promise<void> {
    return new Promise((resume) => this.waiting.set(owner, { bytes, resume }));
  }

  /** Ends the owner's wait, if it has one. It must still call `release`. */
  grant(owner: object): void {
    const waiter = this.waiting.get(owner);
    if (waiter === undefined) return;
    this.waiting.delete(owner);
    this.reservedBytes += waiter.bytes;
    waiter.resume();
  }

  release(bytes: number): void {
    this.reservedBytes -= bytes;
    this.wake();
  }

  /** Called when the link may have space again. */
  wake(): void {
    while (this.waiting.size > 0 && this.hasSpace(this.reservedBytes)) {
      this.passedBytes = 0;
      this.grant(this.waiting.keys().next().value!);
    }
  }
}
