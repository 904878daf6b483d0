/**
 * One read, table, producer, consumer or admin, as far as its logins go. On a server, each may belong
 * to another user, whom `getToken` finds in an `AsyncLocalStorage`. So no owner gets another's token.
 */
import type { Mechanism, Session } from './sasl-exchange.ts';

export type RunInContext = <T>(work: () => T) => T;

export class TokenOwner {
  /**
   * Runs `getToken` in the context in which the owner was created. A renewal or reconnect may start
   * in any other. Undefined in a browser, where all owners have the same user.
   */
  readonly run: RunInContext | undefined;
  /** The last answer, and the `Logins.version` in which it was requested. */
  last: { readonly version: number; readonly answer: Session } | undefined;
  /**
   * The credentials of `last`, unless a broker has rejected a login since. Renewals replace them
   * before they expire.
   */
  reusable: Mechanism | undefined;

  constructor(run?: RunInContext) {
    this.run = run;
  }

  reusableIn(version: number | undefined): Mechanism | undefined {
    return this.last?.version === version ? this.reusable : undefined;
  }
}
