/**
 * Authentication of a WebSocket client, on listeners that require it.
 *
 *   unauthenticated --a token in the hello, or one or more `authenticate`--> authenticated
 *   authenticated --`authenticate`--> re-authenticated, with new permissions and expiry
 *   authenticated --the login expires--> the connection closes
 *
 * If the first login fails, the connection closes after the response. If re-authentication fails,
 * the client keeps its permissions until they expire.
 */
import { BrokerError } from '../../model/errors.ts';
import type {
  Authentication,
  ClientOrigin,
  SaslExchange,
} from '../../model/sasl-authentication-interfaces.ts';
import type { Principal } from '../../model/principal.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import { bearer, logInAtOnce, notOffered } from '../access/authentication.ts';
import type { SessionLimits } from './limits.ts';

type HelloRequest = flotilla.v1.HelloRequest.$Properties;
type AuthenticateRequest = flotilla.v1.AuthenticateRequest.$Properties;

export interface LoginModules {
  readonly clock: Clock;
  readonly limits: Pick<SessionLimits, 'unauthenticatedBytesMax'>;
  /** Verifies the client's credentials. Undefined if the listener requires no login. */
  readonly authentication: Authentication | undefined;
  /** Called when the client has authenticated as this principal. */
  readonly setPrincipal: (principal: Principal) => void;
  /**
   * Called when the connection must close, because the login has expired or the user was deleted.
   */
  readonly over: (reason: string) => void;
}

const NOTHING = new Uint8Array(0);

export class Login {
  private readonly client: ClientOrigin;
  private readonly modules: LoginModules;
  private exchange: SaslExchange | undefined;
  private isResponding = false;
  private known: Principal | undefined;
  private expiry: Timer | undefined;
  private endWatch: (() => void) | undefined;
  private unauthenticatedBytes = 0;

  /**
   * `known` is set if the client was already authenticated when its WebSocket opened. If the client
   * then logs in with its hello (its first request), that login replaces `known`.
   */
  constructor(client: ClientOrigin, modules: LoginModules, known: Principal | undefined) {
    this.client = client;
    this.modules = modules;
    if (known !== undefined) this.remember(known);
  }

  get isUnauthenticated(): boolean {
    return this.modules.authentication !== undefined && this.known === undefined;
  }

  /**
   * True while the first login is being checked, so it is not yet known whether further requests
   * are allowed.
   */
  get isUndecided(): boolean {
    return this.isResponding && this.isUnauthenticated;
  }

  /** True if no SASL exchange is in progress. */
  get isOver(): boolean {
    return this.exchange === undefined;
  }

  get mechanisms(): readonly string[] {
    return this.modules.authentication?.mechanisms(this.client) ?? [];
  }

  /** The login details that are reported to the client. Undefined if it has not logged in. */
  describe(): flotilla.v1.Login.$Properties | undefined {
    const { known } = this;
    if (known === undefined) return undefined;
    const { name: user, expiresAtMs } = known;
    if (expiresAtMs === undefined) return { user };
    return { user, lifetimeMs: Math.max(1, Math.floor(expiresAtMs - this.modules.clock.now())) };
  }

  /** Returns false if an unauthenticated client has sent more bytes than a login needs. */
  mayReceive(bytes: number): boolean {
    if (!this.isUnauthenticated) return true;
    this.unauthenticatedBytes += bytes;
    return this.unauthenticatedBytes <= this.modules.limits.unauthenticatedBytesMax;
  }

  /**
   * Rejects with a BrokerError if the listener requires a login and the client's handshake request
   * (the hello) does not provide one.
   */
  async acceptHello({ token, willAuthenticate }: HelloRequest): Promise<void> {
    const { authentication } = this.modules;
    if (authentication === undefined) return;
    // An explicit login takes precedence over credentials that the browser added to the upgrade
    // request.
    if (token || willAuthenticate) this.forget();
    if (token) {
      const login = logInAtOnce(authentication, this.client, bearer(token));
      return this.completeLogin(await this.answered(login));
    }
    if (willAuthenticate || this.known !== undefined) return;
    throw new BrokerError(
      'SASL_AUTHENTICATION_FAILED',
      `This listener requires a login (${this.mechanisms.join(', ')}).`,
    );
  }

  /** Handles one SASL message from the client. Rejects with a BrokerError on failure. */
  async authenticate({ mechanism, data }: AuthenticateRequest): Promise<Uint8Array> {
    if (this.isResponding) throw outOfOrder('The previous SASL message is still being processed.');
    const exchange = (this.exchange ??= this.begin(mechanism ?? ''));
    this.exchange = undefined;
    const { reply, principal } = await this.answered(exchange.answer(data ?? NOTHING));
    if (principal === undefined) this.exchange = exchange;
    else this.completeLogin(principal);
    return reply;
  }

  stop(): void {
    this.expiry?.cancel();
    this.endWatch?.();
  }

  private forget(): void {
    this.stop();
    this.known = undefined;
  }

  private begin(mechanism: string): SaslExchange {
    const { authentication } = this.modules;
    if (authentication === undefined) {
      throw outOfOrder('This listener does not use authentication; connect without a login.');
    }
    const exchange = authentication.begin(mechanism, this.client);
    if (exchange === undefined) throw notOffered(mechanism, this.mechanisms);
    return exchange;
  }

  private async answered<T>(response: Promise<T>): Promise<T> {
    this.isResponding = true;
    try {
      return await response;
    } finally {
      this.isResponding = false;
    }
  }

  private completeLogin(principal: Principal): void {
    if (this.known !== undefined && this.known.name !== principal.name) {
      throw new BrokerError('SASL_AUTHENTICATION_FAILED', {
        reason: 'other-user',
        message:
          'A connection cannot change its user; open a new connection to log in as another user.',
      });
    }
    this.remember(principal);
    this.modules.setPrincipal(principal);
  }

  private remember(principal: Principal): void {
    const { authentication, clock, over } = this.modules;
    const { expiresAtMs } = principal;
    this.known = principal;
    this.stop();
    this.endWatch = authentication?.onUserGone?.(principal, () => over('the user was removed'));
    if (expiresAtMs === undefined) return;
    this.expiry = clock.setTimer(Math.max(0, expiresAtMs - clock.now()), () =>
      over('the login has expired'),
    );
  }
}

function outOfOrder(sentence: string): BrokerError {
  return new BrokerError('ILLEGAL_SASL_STATE', sentence);
}
