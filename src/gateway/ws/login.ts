/**
 * How a client of the WebSocket door shows who it is, if its listener asks.
 *
 *   stranger --a token in the hello, or `authenticate` as often as the mechanism wants--> known
 *   known --`authenticate`--> known with new rights, for longer
 *   known --the login expires--> the connection ends
 *
 * A stranger whom the broker refuses is gone with the answer. A client that is known keeps its rights when a new login
 * fails, until they expire.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Authentication, ClientPlace, SaslExchange } from '../../model/authentication.ts';
import type { Principal } from '../../model/principal.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import { bearer, logInAtOnce, notOffered } from '../one-step-login.ts';
import type { SessionLimits } from './limits.ts';

type HelloRequest = flotilla.v1.HelloRequest.$Properties;
type AuthenticateRequest = flotilla.v1.AuthenticateRequest.$Properties;

export interface LoginModules {
  readonly clock: Clock;
  readonly limits: Pick<SessionLimits, 'unauthenticatedBytesMax'>;
  /** Undefined: the listener asks nobody. */
  readonly authentication: Authentication | undefined;
  /** The client is this principal from now on. */
  readonly become: (principal: Principal) => void;
  /** The client may not stay: the login has expired, or its user was removed. */
  readonly over: (reason: string) => void;
}

const NOTHING = new Uint8Array(0);

export class Login {
  private readonly client: ClientPlace;
  private readonly modules: LoginModules;
  private exchange: SaslExchange | undefined;
  private isAnswering = false;
  private known: Principal | undefined;
  private expiry: Timer | undefined;
  private endWatch: (() => void) | undefined;
  private unauthenticatedBytes = 0;

  /** `known`: whoever the client has shown to be before the first frame. A login in the hello takes its place. */
  constructor(client: ClientPlace, modules: LoginModules, known: Principal | undefined) {
    this.client = client;
    this.modules = modules;
    if (known !== undefined) this.remember(known);
  }

  get isUnauthenticated(): boolean {
    return this.modules.authentication !== undefined && this.known === undefined;
  }

  /** What comes next depends on an answer that is still to come. */
  get isUndecided(): boolean {
    return this.isAnswering && this.isUnauthenticated;
  }

  /** No exchange is under way. */
  get isOver(): boolean {
    return this.exchange === undefined;
  }

  get mechanisms(): readonly string[] {
    return this.modules.authentication?.mechanisms(this.client) ?? [];
  }

  /** What the client is told of its login. Undefined if there was none. */
  describe(): flotilla.v1.Login.$Properties | undefined {
    const { known } = this;
    if (known === undefined) return undefined;
    const { name: user, expiresAtMs } = known;
    if (expiresAtMs === undefined) return { user };
    return { user, lifetimeMs: Math.max(1, Math.floor(expiresAtMs - this.modules.clock.now())) };
  }

  /** False if a stranger has sent more than a login takes. */
  mayReceive(bytes: number): boolean {
    if (!this.isUnauthenticated) return true;
    this.unauthenticatedBytes += bytes;
    return this.unauthenticatedBytes <= this.modules.limits.unauthenticatedBytesMax;
  }

  /** Rejects with a BrokerError if the listener wants more than the hello shows. */
  async greet({ token, willAuthenticate }: HelloRequest): Promise<void> {
    const { authentication } = this.modules;
    if (authentication === undefined) return;
    // What the client says counts before what its browser has added to the upgrade.
    if (token || willAuthenticate) this.forget();
    if (token) {
      const login = logInAtOnce(authentication, this.client, bearer(token));
      return this.welcome(await this.answered(login));
    }
    if (willAuthenticate || this.known !== undefined) return;
    throw new BrokerError(
      'SASL_AUTHENTICATION_FAILED',
      `This listener wants a login (${this.mechanisms.join(', ')}).`,
    );
  }

  /** Rejects with a BrokerError. */
  async authenticate({ mechanism, data }: AuthenticateRequest): Promise<Uint8Array> {
    if (this.isAnswering) throw outOfOrder('The last message of this login has no answer yet.');
    const exchange = (this.exchange ??= this.begin(mechanism ?? ''));
    this.exchange = undefined;
    const { reply, principal } = await this.answered(exchange.answer(data ?? NOTHING));
    if (principal === undefined) this.exchange = exchange;
    else this.welcome(principal);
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
      throw outOfOrder('This listener takes no logins; connect without one.');
    }
    const exchange = authentication.begin(mechanism, this.client);
    if (exchange === undefined) throw notOffered(mechanism, this.mechanisms);
    return exchange;
  }

  private async answered<T>(answer: Promise<T>): Promise<T> {
    this.isAnswering = true;
    try {
      return await answer;
    } finally {
      this.isAnswering = false;
    }
  }

  private welcome(principal: Principal): void {
    if (this.known !== undefined && this.known.name !== principal.name) {
      throw new BrokerError(
        'SASL_AUTHENTICATION_FAILED',
        'A connection keeps its user; open another one to log in as somebody else.',
      );
    }
    this.remember(principal);
    this.modules.become(principal);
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
