/**
 * Wraps the broker with permission checks for one client session. The session's principal can
 * change, for example when the client logs in.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import {
  accessOf,
  ALLOW_ALL,
  type Access,
  type Authorizer,
} from '../../broker/access-control/authorizer-types.ts';
import type { Principal } from '../../model/principal.ts';

export interface SessionAccessModules<Broker extends BrokerApi> {
  /** The broker without permission checks. */
  readonly broker: Broker;
  /** If undefined, every client may do everything. */
  readonly authorizer?: Authorizer | undefined;
}

export class SessionAccess<Broker extends BrokerApi> {
  principal: Principal;
  readonly rights: Access;
  private readonly unguarded: Broker;
  private readonly guard: (broker: Broker, access: Access) => Broker;
  private guarded: Broker | undefined;

  constructor(
    modules: SessionAccessModules<Broker>,
    principal: Principal,
    guard: (broker: Broker, access: Access) => Broker,
  ) {
    const { broker, authorizer = ALLOW_ALL } = modules;
    this.principal = principal;
    // Write the audit event for a certificate login here, because the certificate was verified
    // before this session existed. Other login mechanisms write their own audit events.
    if (principal.shownBy === 'certificate') {
      authorizer.audit?.tell('authenticated', principal, { mechanism: 'certificate' });
    }
    this.rights = accessOf(authorizer, () => this.principal);
    this.unguarded = broker;
    this.guard = guard;
  }

  /**
   * The broker with permission checks. It is created on first use, because many HTTP requests never
   * need it.
   */
  get broker(): Broker {
    this.guarded ??= this.guard(this.unguarded, this.rights);
    return this.guarded;
  }
}
