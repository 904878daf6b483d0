/**
 * Tracks the connections of a gateway that have not logged in yet. At the limit, the oldest one is
 * closed. A legitimate client logs in quickly, so a flood of connections that never log in cannot
 * lock it out.
 */
export class PendingLogins {
  private readonly most: number;
  /** The callbacks that close each connection, oldest first. */
  private readonly waiting = new Set<() => void>();

  constructor(most: number) {
    this.most = most;
  }

  get size(): number {
    return this.waiting.size;
  }

  /**
   * Registers a connection that has not logged in yet. If this connection is later evicted to make
   * room for a newer one, `takeOffline` is called once to close it. Call the returned function when
   * the client has logged in or disconnected.
   */
  enter(takeOffline: () => void): () => void {
    const [oldest] = this.waiting;
    if (oldest !== undefined && this.waiting.size >= this.most) {
      this.waiting.delete(oldest);
      oldest();
    }
    this.waiting.add(takeOffline);
    return () => void this.waiting.delete(takeOffline);
  }
}

/** Reserves half of the connection limit for authenticated clients. */
export function pendingLoginsWithin(connectionsMax: number): number {
  return Math.ceil(connectionsMax / 2);
}
