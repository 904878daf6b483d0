/**
 * A fake authenticator for gateway tests. It accepts the tokens and passwords that the test lists.
 */
import type {
  Authentication,
  ClientOrigin,
  SaslExchange,
} from '../../src/model/sasl-authentication-interfaces.ts';
import { BrokerError } from '../../src/model/errors.ts';
import type { Grant } from '../../src/model/principal.ts';
import type { Clock } from '../../src/platform/clock.ts';

export interface KnownToken {
  readonly user: string;
  readonly lifetimeMs?: number;
  readonly grants?: readonly Grant[];
}

export interface KnownClients {
  /** The accepted tokens, keyed by the token string. */
  readonly tokens?: Record<string, KnownToken>;
  /** Maps each user name to that user's password. */
  readonly passwords?: Record<string, string>;
}

/**
 * A two-step mechanism: the client sends a token, is challenged with `sure?`, and responds `yes`.
 */
export const TWO_STEPS = 'TWO-STEPS';

export function authenticationOf(
  { tokens = {}, passwords = {} }: KnownClients,
  clock: Clock,
): Authentication {
  const refuse = (): never => {
    throw new BrokerError('SASL_AUTHENTICATION_FAILED', 'Nobody knows this client.');
  };
  const byToken = (token: string, client: ClientOrigin) => {
    const { user, lifetimeMs, grants } = tokens[token] ?? refuse();
    const { host, door, listener } = client;
    const expiry = lifetimeMs === undefined ? {} : { expiresAtMs: clock.now() + lifetimeMs };
    const narrower = grants === undefined ? {} : { grants };
    return { name: user, shownBy: 'token', host, door, listener, ...expiry, ...narrower } as const;
  };
  const reply = new Uint8Array(0);
  const exchanges: Record<string, (client: ClientOrigin) => SaslExchange> = {
    OAUTHBEARER: (client) => ({
      answer: async (message) => {
        const [, field = ''] = textOf(message).split('\u0001');
        const token = field.replace('auth=Bearer ', '');
        return { reply, principal: byToken(token, client) };
      },
    }),
    PLAIN: ({ host, door, listener }) => ({
      answer: async (message) => {
        const [, user = '', password] = textOf(message).split('\u0000');
        if (password === undefined || passwords[user] !== password) refuse();
        return { reply, principal: { name: user, shownBy: 'password', host, door, listener } };
      },
    }),
    [TWO_STEPS]: (client) => {
      let token: string | undefined;
      return {
        answer: async (message) => {
          if (token !== undefined) {
            if (textOf(message) !== 'yes') refuse();
            return { reply, principal: byToken(token, client) };
          }
          token = textOf(message);
          return { reply: new TextEncoder().encode('sure?') };
        },
      };
    },
  };
  const mechanisms = ({ isEncrypted }: ClientOrigin): string[] =>
    Object.keys(exchanges).filter((name) => name !== 'PLAIN' || isEncrypted);
  return {
    mechanisms,
    begin: (mechanism, client) =>
      mechanisms(client).includes(mechanism) ? exchanges[mechanism]!(client) : undefined,
  };
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
