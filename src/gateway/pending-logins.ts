/**
 * The clients of a door that are still to log in. When there are too many, the one that has waited longest goes: who means
 * to log in is known in a moment, so a crowd that never does keeps nobody out.
 */
export class PendingLogins {
  private readonly most: number;
  /** How each is sent away, the oldest first. */
  private readonly waiting = new Set<() => void>();

  constructor(most: number) {
    this.most = most;
  }

  get size(): number {
    return this.waiting.size;
  }

  /** `sendAway` may be called once, until the returned function is: the client is known or gone. */
  enter(sendAway: () => void): () => void {
    const [oldest] = this.waiting;
    if (oldest !== undefined && this.waiting.size >= this.most) {
      this.waiting.delete(oldest);
      oldest();
    }
    this.waiting.add(sendAway);
    return () => void this.waiting.delete(sendAway);
  }
}

/** Half of the places are for clients that the broker knows. */
export function pendingLoginsWithin(connectionsMax: number): number {
  return Math.ceil(connectionsMax / 2);
}
