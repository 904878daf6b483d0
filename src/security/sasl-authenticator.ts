/**
 * Combines the SASL mechanisms that a broker offers. It also implements the behavior that is common
 * to all of them: delaying the response to a failed login, and limiting how long a login lasts.
 */
import type {
  Authentication,
  ClientOrigin,
  LoginClaim,
  SaslResponse,
  SaslExchange,
} from '../model/sasl-authentication-interfaces.ts';
import { BrokerError } from '../model/errors.ts';
import { ANONYMOUS, type Principal } from '../model/principal.ts';
import type { SaslMechanism } from '../model/sasl-mechanism.ts';
import { isUserName, type Users } from '../model/scram-user-credentials.ts';
import { sleep } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';
import { BearerExchange, type CheckToken } from './bearer-exchange.ts';
import { refused, type Identity, type MechanismExchange } from './sasl-exchange.ts';
import { PasswordChecks } from './password-checks.ts';
import { PlainExchange } from './plain-exchange.ts';
import { ScramExchange } from './scram-exchange.ts';
import { withNext } from '../model/problem.ts';

export interface AuthenticationSettings {
  /** The SASL mechanisms to offer, in order of preference. */
  readonly mechanisms: readonly SaslMechanism[];
  /**
   * The maximum lifetime of a login. With 0, a login lasts until the connection closes or the token
   * expires.
   */
  readonly loginMsMax: number;
}

export interface AuthenticationModules {
  readonly users: Users;
  readonly clock: Clock;
  /** Validates a bearer token. Needed only for OAUTHBEARER. */
  readonly checkToken?: CheckToken | undefined;
}

/**
 * How long the response to a failed login is delayed. The delay slows down password guessing and
 * hides how quickly the check failed. The value is Kafka's default.
 */
const REJECTION_DELAY_MS = 100;

export function createAuthentication(
  settings: AuthenticationSettings,
  modules: AuthenticationModules,
): Authentication {
  const usersKnown = once(() => modules.users.caughtUp());
  const exchangeOf = exchanges(modules);
  const mechanisms = ({ isEncrypted }: ClientOrigin): readonly SaslMechanism[] =>
    settings.mechanisms.filter((mechanism) => mechanism !== 'PLAIN' || isEncrypted);
  return {
    mechanisms,
    begin: (name, client) => {
      const mechanism = mechanisms(client).find((one) => one === name);
      if (mechanism === undefined) return undefined;
      const exchange = exchangeOf[mechanism](client);
      const hasPassword = mechanism !== 'OAUTHBEARER';
      const ready = hasPassword ? usersKnown : () => Promise.resolve();
      return new Attempt(exchange, { ...modules, ...settings, client, ready, hasPassword });
    },
    // Removing a user ends that user's sessions only if they logged in with a password. Token
    // logins are unaffected, because a token has its own expiry and does not need a stored user.
    onUserGone: ({ name, shownBy }, gone) =>
      shownBy === 'password' ? modules.users.onRemoved(name, gone) : () => undefined,
  };
}

function exchanges({
  users,
  checkToken = rejectToken,
}: AuthenticationModules): Record<SaslMechanism, (client: ClientOrigin) => MechanismExchange> {
  const passwords = new PasswordChecks(users);
  return {
    'SCRAM-SHA-512': () => new ScramExchange('SCRAM-SHA-512', users),
    'SCRAM-SHA-256': () => new ScramExchange('SCRAM-SHA-256', users),
    PLAIN: ({ host }) => new PlainExchange(passwords, host),
    OAUTHBEARER: () => new BearerExchange(checkToken),
  };
}

const rejectToken: CheckToken = () =>
  Promise.reject(refused('This broker does not accept tokens.'));

/**
 * Returns a function that runs `work` on its first call. Later calls share that result, unless
 * `work` failed, in which case it runs again.
 */
function once(work: () => Promise<void>): () => Promise<void> {
  let done: Promise<void> | undefined;
  return () =>
    (done ??= work().catch((error: unknown) => {
      done = undefined;
      throw error;
    }));
}

interface AttemptModules extends AuthenticationModules, AuthenticationSettings {
  readonly client: ClientOrigin;
  /** Resolves when the broker has loaded its users, which takes a moment after startup. */
  readonly ready: () => Promise<void>;
  readonly hasPassword: boolean;
}

class Attempt implements SaslExchange {
  private readonly exchange: MechanismExchange;
  private readonly modules: AttemptModules;

  constructor(exchange: MechanismExchange, modules: AttemptModules) {
    this.exchange = exchange;
    this.modules = modules;
  }

  get claim(): LoginClaim {
    return this.exchange.claim;
  }

  async answer(message: Uint8Array): Promise<SaslResponse> {
    const { clock, ready, hasPassword, users } = this.modules;
    await ready();
    const beganMs = clock.monotonic();
    try {
      const { reply, identity } = await this.exchange.answer(message);
      if (identity === undefined) return { reply };
      return { reply, principal: this.principalOf(identity) };
    } catch (error) {
      if (!(error instanceof BrokerError) || error.retriable) throw error;
      const stale = hasPassword ? users.staleReason?.() : undefined;
      await this.passed(beganMs);
      if (stale === undefined) throw error;
      throw new BrokerError('LEADER_NOT_AVAILABLE', {
        ...withNext(`${error.message} ${stale}`, 'if the password is new, try another broker.'),
        reason: 'stale-password',
      });
    }
  }

  private principalOf({ name, expiresAtMs = Infinity, ...shown }: Identity): Principal {
    // ANONYMOUS is reserved for clients that did not log in.
    if (name === ANONYMOUS || !isUserName(name)) throw refused('The user name is not valid.');
    const { client, clock, loginMsMax } = this.modules;
    const { host, door, listener } = client;
    const untilMs = Math.min(expiresAtMs, loginMsMax > 0 ? clock.now() + loginMsMax : Infinity);
    const expiry = untilMs === Infinity ? {} : { expiresAtMs: untilMs };
    return { name, host, door, listener, ...shown, ...expiry };
  }

  private passed(sinceMs: number): Promise<void> {
    const { clock } = this.modules;
    const leftMs = sinceMs + REJECTION_DELAY_MS - clock.monotonic();
    return sleep(clock, Math.max(0, leftMs));
  }
}
