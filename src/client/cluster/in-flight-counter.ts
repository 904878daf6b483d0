/**
 * Counts the requests in flight on each connection. After the client switches to another broker, it
 * uses this count to close the old connection once no requests are left.
 */
import type { FlotillaConnection } from '../connection/open-connection.ts';
import type { ApiName } from './request-observer.ts';

interface Waiting {
  produces: number;
  others: number;
  /** Called when no requests are left. */
  onIdle: (() => void) | undefined;
}

/** One more than a single partition may have in flight. */
const BUSY_PRODUCES = 6;

export class InFlightCounter {
  private readonly connections = new Map<FlotillaConnection, Waiting>();
  private produces = 0;
  /** The number of Produce requests sent since `BUSY_PRODUCES` were in flight. */
  private sinceBusy = Infinity;

  /**
   * Counts `call` as in flight on the connection until it settles. `call` is invoked synchronously.
   */
  async during<T>(
    api: ApiName,
    connection: FlotillaConnection,
    call: () => Promise<T>,
  ): Promise<T> {
    const waiting = this.connections.get(connection) ?? newlyUsed();
    this.connections.set(connection, waiting);
    const kind = api === 'Produce' ? 'produces' : 'others';
    waiting[kind] += 1;
    if (kind === 'produces') {
      this.produces += 1;
      this.sinceBusy = this.produces < BUSY_PRODUCES ? this.sinceBusy + 1 : 0;
    }
    try {
      return await call();
    } finally {
      waiting[kind] -= 1;
      if (kind === 'produces') this.produces -= 1;
      if (waiting.produces + waiting.others === 0) {
        this.connections.delete(connection);
        waiting.onIdle?.();
      }
    }
  }

  /** True if many Produce requests were in flight recently. It outlasts the gaps between bursts. */
  get isBusy(): boolean {
    return this.sinceBusy < 2 * BUSY_PRODUCES;
  }

  hasProduces(connection: FlotillaConnection): boolean {
    return (this.connections.get(connection)?.produces ?? 0) > 0;
  }

  /** Calls `act` when the connection has no requests in flight, which may be immediately. */
  whenIdle(connection: FlotillaConnection, act: () => void): void {
    const waiting = this.connections.get(connection);
    if (waiting === undefined) act();
    else waiting.onIdle = act;
  }
}

function newlyUsed(): Waiting {
  return { produces: 0, others: 0, onIdle: undefined };
}
