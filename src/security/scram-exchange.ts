/** The server's side of SCRAM (RFC 5802 and 7677), without channel binding. */
import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { LoginClaim } from '../model/sasl-authentication-interfaces.ts';
import type { ScramCredential, ScramMechanism, Users } from '../model/scram-user-credentials.ts';
import { decoyOf } from './decoy-credentials.ts';
import {
  refused,
  textOf,
  wrongPassword,
  type MechanismExchange,
  type Step,
} from './sasl-exchange.ts';
import { DIGESTS } from './scram-password-hashing.ts';

interface ExchangeState {
  readonly user: string;
  readonly credential: ScramCredential;
  readonly isKnown: boolean;
  readonly header: string;
  readonly nonce: string;
  /**
   * The first two parts of SCRAM's AuthMessage, which is the text that the client signs: the
   * client's first message without its header, and the server's first message.
   */
  readonly messages: string;
}

/**
 * Matches the client's first message: the channel binding flag, the authorization id, and then the
 * user name, nonce and extensions.
 */
const FIRST = /^([ny]),(?:a=([^,]+))?,(n=([^,]+),r=([!-+\--~]+)((?:,[a-z]+=[^,]*)*))$/i;
const FINAL = /^(c=([^,]+),r=([^,]+)(?:,[a-z]=[^,]*)*),p=([a-z0-9+/]+={0,2})$/i;
const NONCE_BYTES = 24;

export class ScramExchange implements MechanismExchange {
  private readonly mechanism: ScramMechanism;
  private readonly users: Users;
  private readonly ownNonce: string;
  private begun: ExchangeState | undefined;

  /** `ownNonce` is given only by tests. */
  constructor(
    mechanism: ScramMechanism,
    users: Users,
    ownNonce = randomBytes(NONCE_BYTES).toString('base64'),
  ) {
    this.mechanism = mechanism;
    this.users = users;
    this.ownNonce = ownNonce;
  }

  get claim(): LoginClaim {
    if (this.begun === undefined) return {};
    const { user, isKnown } = this.begun;
    return isKnown ? { user } : { user, cause: `no such user with ${this.mechanism}` };
  }

  async answer(message: Uint8Array): Promise<Step> {
    const text = textOf(message);
    return this.begun === undefined ? this.begin(text) : this.finish(this.begun, text);
  }

  private begin(text: string): Step {
    const { mechanism, users } = this;
    const [, flag, authorizationId, bare, name, clientNonce, extensions] = FIRST.exec(text) ?? [];
    if (bare === undefined) throw refused(`This is not a valid first message for ${mechanism}.`);
    if (/,tokenauth=true/i.test(extensions!)) {
      throw refused('Delegation tokens are not supported; log in with a password.');
    }
    const user = unescaped(name!);
    if (authorizationId !== undefined && unescaped(authorizationId) !== user) {
      throw refused('A user can only log in as itself; leave out the authorization id.');
    }
    // Always compute the decoy credential as well as looking up the real one, so that timing does
    // not reveal whether the user exists.
    const decoy = decoyOf(users, { user, mechanism });
    const known = users.find({ user, mechanism });
    const credential = known ?? decoy;
    const nonce = `${clientNonce}${this.ownNonce}`;
    const salt = Buffer.from(credential.salt).toString('base64');
    const reply = `r=${nonce},s=${salt},i=${credential.iterations}`;
    const header = `${flag},${authorizationId === undefined ? '' : `a=${authorizationId}`},`;
    const messages = `${bare},${reply}`;
    this.begun = { user, credential, isKnown: known !== undefined, header, nonce, messages };
    return { reply: Buffer.from(reply) };
  }

  private finish(begun: ExchangeState, text: string): Step {
    const { mechanism } = this;
    const { user, credential, isKnown, header, nonce, messages } = begun;
    const [, withoutProof, binding, givenNonce, proof] = FINAL.exec(text) ?? [];
    // librdkafka repeats its own nonce before the combined nonce, and Kafka accepts this.
    const hasNonce = givenNonce?.endsWith(nonce) === true;
    const isForThis = hasNonce && binding === Buffer.from(header).toString('base64');
    if (withoutProof === undefined || !isForThis) {
      throw refused(
        `This is not a valid final message for ${mechanism}, or it belongs to another login.`,
      );
    }
    const signed = `${messages},${withoutProof}`;
    const isRight = isProof(mechanism, credential, signed, Buffer.from(proof!, 'base64'));
    if (!isRight || !isKnown) throw wrongPassword();
    const signature = hmac(mechanism, credential.serverKey, signed).toString('base64');
    return { reply: Buffer.from(`v=${signature}`), identity: { name: user, shownBy: 'password' } };
  }
}

/** Whether the proof shows that the client knows the password. */
function isProof(
  mechanism: ScramMechanism,
  { storedKey }: ScramCredential,
  signed: string,
  proof: Uint8Array,
): boolean {
  const signature = hmac(mechanism, storedKey, signed);
  if (proof.length !== signature.length) return false;
  const clientKey = signature.map((byte, at) => byte ^ proof[at]!);
  return timingSafeEqual(
    createHash(DIGESTS[mechanism]).update(clientKey).digest(),
    new Uint8Array(storedKey),
  );
}

function hmac(mechanism: ScramMechanism, key: Uint8Array, data: string): Buffer {
  return createHmac(DIGESTS[mechanism], key).update(data).digest();
}

/** `=2C` is a comma and `=3D` an equals sign. No other escape is valid. */
function unescaped(name: string): string {
  if (/=(?!2C|3D)/.test(name)) throw refused('The user name is not escaped as SCRAM requires.');
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=');
}
