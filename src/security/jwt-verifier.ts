/** Verifies JSON Web Tokens (RFC 7519): their issuer, audience, expiry and subject. */
import { errors, jwtVerify, type JWTPayload, type JWTVerifyGetKey } from 'jose';
import type { BrokerConfig } from '../config/resolved-config.ts';
import { BrokerError } from '../model/errors.ts';
import type { Clock } from '../platform/clock.ts';
import type { CheckToken } from './bearer-exchange.ts';
import { refused, type Identity } from './sasl-exchange.ts';
import { GRANTS_CLAIM } from '../model/principal.ts';
import { grantsOf } from './token-grants.ts';
import { KeySet, type KeySetModules } from './key-set.ts';

/**
 * The OAUTHBEARER settings. Config validation has already checked that the required ones are set.
 */
export type TokenConfig = Pick<
  BrokerConfig,
  | 'saslOauthbearerJwksEndpointUrl'
  | 'saslOauthbearerJwksEndpointRefreshMs'
  | 'saslOauthbearerExpectedIssuer'
  | 'saslOauthbearerExpectedAudience'
  | 'saslOauthbearerSubClaimName'
  | 'saslOauthbearerClockSkewSeconds'
  | 'saslOauthbearerGrantsRequired'
>;

/** Only asymmetric algorithms, so that a public key can never be used as a shared secret. */
const ALGORITHMS = [
  ...['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'],
  ...['ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519'],
];

/** Loads the keys immediately, so that a wrong URL shows up in the log at startup. */
export function openTokens(config: TokenConfig, modules: KeySetModules): CheckToken {
  const keys = new KeySet(
    {
      url: config.saslOauthbearerJwksEndpointUrl!,
      refreshMs: config.saslOauthbearerJwksEndpointRefreshMs,
    },
    modules,
  );
  void keys.readUnlessJustTried(0);
  const tokens = new Tokens(config, keys.keyOf, modules.clock);
  return (token) => tokens.check(token);
}

class Tokens {
  private readonly config: TokenConfig;
  private readonly keyOf: JWTVerifyGetKey;
  private readonly clock: Clock;

  constructor(config: TokenConfig, keyOf: JWTVerifyGetKey, clock: Clock) {
    this.config = config;
    this.keyOf = keyOf;
    this.clock = clock;
  }

  /**
   * Verifies a token and returns the identity in it. Rejects with a BrokerError that says why
   * verification failed.
   */
  async check(token: string): Promise<Identity> {
    const { config } = this;
    const nameClaim = config.saslOauthbearerSubClaimName;
    const clockTolerance = config.saslOauthbearerClockSkewSeconds;
    await this.clock.checkJump?.();
    const nowMs = this.clock.now();
    try {
      const { payload } = await jwtVerify(token, this.keyOf, {
        algorithms: ALGORITHMS,
        issuer: config.saslOauthbearerExpectedIssuer!,
        audience: [...config.saslOauthbearerExpectedAudience],
        clockTolerance,
        currentDate: new Date(nowMs),
        requiredClaims: ['exp', nameClaim],
      });
      const name = payload[nameClaim];
      if (typeof name !== 'string') throw refused(`The claim "${nameClaim}" is not text.`);
      const expiresAtMs = (payload.exp! + clockTolerance) * 1000;
      const grants = grantsOf(payload);
      if (grants === undefined && config.saslOauthbearerGrantsRequired) {
        throw refused(
          `The token has no claim "${GRANTS_CLAIM}"; add it, or set sasl.oauthbearer.grants.required=false on the brokers if ACLs alone decide.`,
        );
      }
      return { name, shownBy: 'token', expiresAtMs, ...(grants && { grants }) };
    } catch (error) {
      if (error instanceof BrokerError) throw error;
      throw refused(causeOf(error, config, nowMs));
    }
  }
}

const CLOCKS = 'if that is wrong, compare the clocks of the broker and of the issuer';

function causeOf(error: unknown, config: TokenConfig, nowMs: number): string {
  if (error instanceof errors.JWTExpired) {
    return `The token expired ${secondsBetween(error.payload.exp, nowMs)} s ago; ${CLOCKS}.`;
  }
  if (error instanceof errors.JWTClaimValidationFailed) return claimFault(error, config, nowMs);
  if (error instanceof errors.JOSEAlgNotAllowed) {
    return 'The token is not signed with a private key (its alg is "none" or a shared secret).';
  }
  if (error instanceof errors.JWKSNoMatchingKey) {
    return 'The token is signed with a key that is not in the key set of its issuer.';
  }
  if (error instanceof errors.JWKSMultipleMatchingKeys) {
    return 'The token does not identify its signing key (kid).';
  }
  if (error instanceof errors.JWSSignatureVerificationFailed) {
    return 'The signature of the token is wrong.';
  }
  return 'This is not a signed JSON Web Token.';
}

const FAULTS: Readonly<Record<string, string>> = {
  iss: 'The issuer (iss) of the token does not match sasl.oauthbearer.expected.issuer',
  aud: 'The audience (aud) of the token does not match sasl.oauthbearer.expected.audience',
};

function claimFault(
  { claim, reason, payload }: errors.JWTClaimValidationFailed,
  config: TokenConfig,
  nowMs: number,
): string {
  if (reason === 'missing') return `The token has no claim "${claim}".`;
  if (claim === 'nbf') {
    return `The token is not valid for another ${-secondsBetween(payload.nbf, nowMs)} s; ${CLOCKS}.`;
  }
  if (FAULTS[claim] === undefined) return `The claim "${claim}" of the token is not valid.`;
  // Claims are checked after the signature, so only a client of the issuer sees these values.
  const expected =
    claim === 'iss' ? config.saslOauthbearerExpectedIssuer : config.saslOauthbearerExpectedAudience;
  return `${FAULTS[claim]}: it is ${show(payload[claim])} instead of ${show(expected)}.`;
}

function show(value: unknown): string {
  return JSON.stringify(value).slice(0, 200);
}

function secondsBetween(then: JWTPayload['exp'], nowMs: number): number {
  return Math.round(nowMs / 1000) - (then ?? 0);
}
