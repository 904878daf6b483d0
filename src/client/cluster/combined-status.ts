/** Implements `kafka.status()`: one status for the connections of all reads and tables. */
import type { ClientStatus } from '../types/instrumentation-events.ts';
import { StatusFeed } from './status-feed.ts';

const NONE_OPEN: ClientStatus = { kind: 'disconnected', reason: 'no read or table is open' };

export class CombinedStatus {
  readonly feed = new StatusFeed();
  private readonly up = new Map<object, ClientStatus>();
  private readonly down = new Map<object, ClientStatus>();
  private shown: ClientStatus | undefined;

  /** The connection that has been down the longest determines the status. */
  update(connection: object, status: ClientStatus): void {
    const { up, down, shown } = this;
    up.delete(connection);
    if (status.kind === 'connected') up.set(connection, status);
    if (status.kind === 'connected' || status.kind === 'closed') down.delete(connection);
    else down.set(connection, status);
    // A page that opens and closes reads is not offline in between.
    if (down.size === 0 && (shown ? shown.kind === 'connected' : up.size === 0)) return;
    const [next = NONE_OPEN] = (down.size > 0 ? down : up).values();
    this.show(next);
  }

  show(status: ClientStatus): void {
    if (status !== this.shown && this.shown?.kind !== 'closed')
      this.feed.push((this.shown = status));
  }
}
