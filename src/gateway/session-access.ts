/** The broker as one client may use it. The client may become another principal while its session goes on. */
import type { BrokerApi } from '../broker/api.ts';
import { accessOf, ALLOW_ALL, type Access, type Authorizer } from '../broker/guard/access.ts';
import type { Principal } from '../model/principal.ts';

export interface SessionAccessModules<Broker extends BrokerApi> {
  /** Does everything that it is asked. */
  readonly broker: Broker;
  /** Undefined: every client may do everything. */
  readonly authorizer?: Authorizer | undefined;
}

export class SessionAccess<Broker extends BrokerApi> {
  principal: Principal;
  readonly rights: Access;
  readonly broker: Broker;

  constructor(
    modules: SessionAccessModules<Broker>,
    principal: Principal,
    guard: (broker: Broker, access: Access) => Broker,
  ) {
    const { broker, authorizer = ALLOW_ALL } = modules;
    this.principal = principal;
    // A certificate is checked before there is a session, and other logins tell it themselves.
    if (principal.shownBy === 'certificate') {
      authorizer.audit?.tell('authenticated', principal, { mechanism: 'certificate' });
    }
    this.rights = accessOf(authorizer, () => this.principal);
    this.broker = guard(broker, this.rights);
  }
}
