/** What the client core needs from its environment: Node, a browser, or a simulation. */
import type { Clock } from '../platform/clock.ts';
import type { Random } from '../platform/random.ts';
import type { BrokerSpread } from './cluster/broker-spread.ts';
import type { LeaderRoutes } from './cluster/leader-routes.ts';
import type { CreateSocket } from './connection/open-connection.ts';
import type { RunInContext } from './login/token-owner.ts';
import type { Bytes } from './types/bytes.ts';
import type { logCreator } from './types/config.ts';

export interface ClientPlatform {
  readonly clock: Clock;
  /** Like `clock`, but its timers do not keep the process alive. Only Node has one. */
  readonly backgroundClock?: Clock | undefined;
  /** True if `clock` is the machine's own, which runs on while the process is frozen. */
  readonly canSleep?: boolean;
  /** Set if `clock` skips the time in which the process is frozen. This clock does not. */
  readonly realClock?: Clock;
  readonly random: Random;
  readonly createSocket: CreateSocket;
  readonly logCreator: logCreator;
  /** Browsers omit it, so they keep one connection and do not load its code. */
  readonly LeaderRoutes?: typeof LeaderRoutes | undefined;
  /** Browsers omit it too, because a page keeps to its origin. */
  readonly BrokerSpread?: typeof BrokerSpread | undefined;
  /** Set inside a broker, where there is no other broker to switch to. */
  readonly embedded?: {
    readonly isolatedMs: number;
    /**
     * Called when the client has not reached the leader of `partition` for `isolatedMs`. The name is
     * empty if it has not reached its coordinator.
     */
    readonly isolated: (partition: string) => void;
    /** Says until when, on the monotonic clock, no other member gets the consumer's partitions. */
    readonly leased: (untilMs: number) => void;
  };
  /**
   * Runs `work` once the responses that have arrived together are handled. Browsers omit it, because
   * their timers are slow, and get a microtask instead.
   */
  readonly atEndOfTurn?: ((work: () => void) => unknown) | undefined;
  /** `AsyncLocalStorage.snapshot`. Browsers have no such contexts. */
  readonly captureContext?: (() => RunInContext) | undefined;
  /** An `AsyncLocalStorage` of the transactions whose callbacks the running code is in. */
  readonly ownTransactions?: TransactionScope | undefined;
  /** Takes an unexpected error of background work, which is otherwise an unhandled rejection. */
  readonly onBug?: (error: unknown) => void;
  /**
   * Converts bytes to the type that the application receives (a Buffer in Node), without copying
   * them.
   */
  readonly toBytes: (bytes: Uint8Array) => Bytes;
}

interface TransactionScope {
  getStore(): readonly OwnTransaction[] | undefined;
  run<Result>(store: readonly OwnTransaction[], work: () => Result): Result;
}

interface OwnTransaction {
  readonly transactionalId: string;
  /** The topics that it has written to. */
  readonly topics: ReadonlySet<string>;
  readonly isActive: () => boolean;
}
