/** The server's side of PLAIN (RFC 4616): one message with name and password. */
import type { LoginClaim } from '../model/sasl-authentication-interfaces.ts';
import {
  refused,
  textOf,
  wrongPassword,
  type MechanismExchange,
  type Step,
} from './sasl-exchange.ts';
import type { PasswordChecks } from './password-checks.ts';

/** The authorization id, name and password, separated by NUL. */
const MESSAGE = /^([^\0]*)\0([^\0]+)\0([^\0]+)$/;

export class PlainExchange implements MechanismExchange {
  private readonly passwords: Pick<PasswordChecks, 'check'>;
  private readonly address: string;
  claim: LoginClaim = {};

  constructor(passwords: Pick<PasswordChecks, 'check'>, address: string) {
    this.passwords = passwords;
    this.address = address;
  }

  async answer(message: Uint8Array): Promise<Step> {
    const [, authorizationId, user, password] = MESSAGE.exec(textOf(message)) ?? [];
    if (user === undefined) throw refused('PLAIN requires a user name and a password.');
    this.claim = { user };
    if (authorizationId !== '' && authorizationId !== user) {
      throw refused('A user can only log in as itself; leave out the authorization id.');
    }
    const outcome = await this.passwords.check(user, password!, this.address);
    if (outcome === 'unknown-user') this.claim = { user, cause: 'no such user' };
    if (outcome !== 'right') throw wrongPassword();
    return { reply: new Uint8Array(0), identity: { name: user, shownBy: 'password' } };
  }
}
