/**
 * Keeps a delayed request from affecting a producer's next transaction (KAFKA-17754). Clients that
 * send EndTxn below v5 use one epoch for many transactions, so their requests do not identify the
 * transaction. Suppose that such a client gives up on a connection, retries its request on a new
 * one, and begins the next transaction. If the original request arrives now, it would end that
 * transaction early, or add aborted records to it.
 *
 * There are two guards. First, each connection remembers the last transaction to which it added
 * partitions or offsets. The coordinator rejects the connection's EndTxn if a later transaction has
 * begun.
 *
 * Second, the listener remembers each producer's newest connection. This catches late writes on an
 * older connection. It also catches a late EndTxn on an older connection that never added anything.
 */
import type { ProducerIdentity } from '../../model/transaction-types.ts';
import type { Clock } from '../../platform/clock.ts';
import { sleep } from '../../platform/timers.ts';

/**
 * The maximum number of producers to remember across all connections. A delayed request is at most
 * a few seconds old, so only recently active producers matter.
 */
const PRODUCERS_MAX = 20_000;
const PRODUCERS_OF_CONNECTION_MAX = 1000;
/** How long a close may lag behind the request before it. This allows for several retransmissions. */
const CLOSE_LAG_MS = 2000;
const CLOSE_CHECK_MS = 100;
const CLOSE_WAIT_MS_MAX = 20_000;

interface ConnectionModules {
  readonly clock: Clock;
  /** Aborted when the connection closes, or the session stops reading from it for good. */
  readonly leaving: AbortSignal;
  /** True while the session does not read, and so would not notice a close. */
  readonly isPaused: () => boolean;
  /** The name of the user who is logged in. */
  readonly user: () => string;
}

/**
 * Tracks, for one kind of request, the newest connection on which each producer has sent such a
 * request.
 */
class NewestConnections {
  private readonly byProducer = new Map<string, number>();

  note(key: string, connection: number): void {
    const newest = Math.max(connection, this.byProducer.get(key) ?? 0);
    setRecent(this.byProducer, key, newest, PRODUCERS_MAX);
  }

  hasNewer(key: string, connection: number): boolean {
    return connection < (this.byProducer.get(key) ?? 0);
  }
}

interface Newest {
  readonly adding: NewestConnections;
  readonly writing: NewestConnections;
}

export class LateRequests {
  private connections = 0;
  private readonly newest = { adding: new NewestConnections(), writing: new NewestConnections() };

  /** Call this once for each connection, when it opens. */
  open(modules: ConnectionModules): ConnectionTransactions {
    this.connections += 1;
    return new ConnectionTransactions(this.connections, this.newest, modules);
  }
}

export class ConnectionTransactions {
  private readonly connection: number;
  private readonly newest: Newest;
  private readonly modules: ConnectionModules;
  private readonly numbers = new Map<string, number>();

  constructor(connection: number, newest: Newest, modules: ConnectionModules) {
    this.connection = connection;
    this.newest = newest;
    this.modules = modules;
  }

  /**
   * Records that the producer added partitions or offsets to a transaction over this connection.
   * `transactionNumber` is undefined if nothing was added.
   */
  added(producer: ProducerIdentity, transactionNumber: number | undefined): void {
    const key = keyOf(producer);
    this.newest.adding.note(key, this.connection);
    if (transactionNumber === undefined) this.numbers.delete(key);
    else setRecent(this.numbers, key, transactionNumber, PRODUCERS_OF_CONNECTION_MAX);
  }

  /**
   * Returns the number of the transaction that an EndTxn on this connection is meant to end, or
   * undefined if it is unknown. That is the last transaction to which the producer added partitions
   * or offsets over this connection.
   */
  numberOf(producer: ProducerIdentity): number | undefined {
    return this.numbers.get(keyOf(producer));
  }

  isLateEnd(producer: ProducerIdentity): boolean {
    return this.newest.adding.hasNewer(keyOf(producer), this.connection);
  }

  /**
   * Remembers that the producer wrote on this connection. Returns true if the producer has already
   * written on a newer connection.
   */
  isLateWrite(producer: ProducerIdentity): boolean {
    // Track each user separately, because this write has not been authorized yet. Suppose that user
    // A sends user B's producer id on a new connection. Without the user in the key, B's writes on
    // its older connection would then be treated as late.
    const key = `${keyOf(producer)} ${this.modules.user()}`;
    this.newest.writing.note(key, this.connection);
    return this.newest.writing.hasNewer(key, this.connection);
  }

  /** Waits for a close that the client may have sent after its last request. True if in doubt. */
  async isAbandoned(): Promise<boolean> {
    const { clock, leaving, isPaused } = this.modules;
    let readMs = 0;
    for (let ms = 0; ms < CLOSE_WAIT_MS_MAX; ms += CLOSE_CHECK_MS) {
      await sleep(clock, CLOSE_CHECK_MS, leaving).catch(() => undefined);
      if (leaving.aborted) break;
      if (!isPaused()) readMs += CLOSE_CHECK_MS;
      if (readMs >= CLOSE_LAG_MS) return false;
    }
    return true;
  }

  /** Returns a function that tells the milliseconds since this call. */
  stopwatch(): () => number {
    const { clock } = this.modules;
    const startMs = clock.monotonic();
    return () => clock.monotonic() - startMs;
  }

  /**
   * Stops tracking the producer's transaction after it has ended on this connection. Call this only
   * for clients that never retry an EndTxn. For clients that do retry, the tracking is still needed
   * to detect a late duplicate of the EndTxn.
   */
  forget(producer: ProducerIdentity): void {
    this.numbers.delete(keyOf(producer));
  }
}

/** Sets an entry, and evicts the least recently set one if the map is full. */
function setRecent(map: Map<string, number>, key: string, value: number, sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > sizeMax) map.delete(map.keys().next().value!);
}

function keyOf({ producerId, producerEpoch }: ProducerIdentity): string {
  return `${producerId} ${producerEpoch}`;
}
