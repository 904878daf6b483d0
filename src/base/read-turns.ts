/**
 * Bounds what uploads read in one turn of the event loop. Node reads up to 2 MiB from each socket in
 * a turn, so fifty uploads would make it last hundreds of milliseconds, and every request needs
 * several turns. Each connection still gets a read in every turn, and small reads never wait.
 */
/** The size of a full TLS record, which is the most that a TLS socket delivers at once. */
const LARGE_READ_BYTES = 16 * 1024;
const TURN_BYTES_MAX = 4 * 1024 * 1024;

export class ReadTurns {
  private readonly later: (work: () => void) => unknown;
  private waiting = new Set<() => void>();
  private bytes = 0;

  /** `later` runs its work at the end of the turn. */
  constructor(later: (work: () => void) => unknown) {
    this.later = later;
  }

  /** Counts a read. Returns true if its connection must stop reading until `resume` is called. */
  mustWaitAfter(readBytes: number, resume: () => void): boolean {
    if (readBytes < LARGE_READ_BYTES) return false;
    if (this.bytes === 0) this.later(() => this.nextTurn());
    this.bytes += readBytes;
    if (this.bytes < TURN_BYTES_MAX) return false;
    this.waiting.add(resume);
    return true;
  }

  private nextTurn(): void {
    const { waiting } = this;
    this.waiting = new Set();
    this.bytes = 0;
    for (const resume of waiting) resume();
  }
}
