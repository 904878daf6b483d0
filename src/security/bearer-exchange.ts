/** The server's side of OAUTHBEARER (RFC 7628): one message with a token. */
import type { LoginClaim } from '../model/sasl-authentication-interfaces.ts';
import {
  refused,
  textOf,
  type Identity,
  type MechanismExchange,
  type Step,
} from './sasl-exchange.ts';

/**
 * Verifies a token and returns its identity. If the token is invalid, it rejects with a BrokerError
 * that says why.
 */
export type CheckToken = (token: string) => Promise<Identity>;

/**
 * The separator between the fields of an OAUTHBEARER message. The message ends with two of these
 * characters.
 */
const SEPARATOR = '\u0001';
/**
 * Matches the first field of an OAUTHBEARER message (the GS2 header), such as `n,,` or
 * `n,a=alice,`. The optional `a=` part is the authorization id.
 */
const HEADER = /^[ny],(?:a=([^,]*))?,$/i;
const TOKEN = /^auth=bearer +([\w.~+/-]+=*) *$/i;

export class BearerExchange implements MechanismExchange {
  private readonly check: CheckToken;
  claim: LoginClaim = {};

  constructor(check: CheckToken) {
    this.check = check;
  }

  async answer(message: Uint8Array): Promise<Step> {
    const [header = '', ...pairs] = textOf(message).split(SEPARATOR);
    const [isHeader, authorizationId] = HEADER.exec(header) ?? [];
    const isWhole = isHeader !== undefined && pairs.length > 2 && pairs.splice(-2).join('') === '';
    const token = isWhole ? pairs.map((pair) => TOKEN.exec(pair)?.[1]).find(Boolean) : undefined;
    if (token === undefined) throw refused('OAUTHBEARER requires a token, as "auth=Bearer TOKEN".');
    const identity = await this.check(token);
    this.claim = { user: identity.name };
    if (authorizationId && authorizationId !== identity.name) {
      throw refused('The user of the token does not match the authorization id.');
    }
    return { reply: new Uint8Array(0), identity };
  }
}
