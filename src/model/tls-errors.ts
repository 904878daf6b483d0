/** Readable messages for the error codes of failed TLS connections in Node and OpenSSL. */

export const FOREIGN = 'comes from an authority (CA) that is not trusted here';

const CERTIFICATE_FAULTS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'has expired, or its authority (CA) has',
  CERT_NOT_YET_VALID: 'is not valid yet; compare the clocks of both machines',
  DEPTH_ZERO_SELF_SIGNED_CERT: FOREIGN,
  SELF_SIGNED_CERT_IN_CHAIN: FOREIGN,
  UNABLE_TO_GET_ISSUER_CERT: FOREIGN,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: FOREIGN,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: FOREIGN,
  CERT_SIGNATURE_FAILURE: FOREIGN,
  CERT_REVOKED: 'was revoked',
  INVALID_PURPOSE: 'is not valid for this purpose; see its extended key usage',
  ERR_TLS_CERT_ALTNAME_INVALID: 'does not name the host of the connection',
};

/** The part of Node's TLS errors that says what is wrong with a certificate. */
export interface TlsError {
  readonly code?: string;
  /** The peer's certificate, if it does not match the host name. */
  readonly cert?: { readonly subjectaltname?: string };
}

/**
 * Describes what is wrong with the peer's certificate, as a phrase such as "has expired". Returns
 * undefined if the error is not about the certificate.
 */
export function certificateFault({ code = '', cert }: TlsError): string | undefined {
  const names = cert?.subjectaltname;
  if (names !== undefined) return `is for ${names}, and not for this host`;
  return Object.hasOwn(CERTIFICATE_FAULTS, code) ? CERTIFICATE_FAULTS[code] : undefined;
}

/**
 * Recognizes errors that mean that the peer does not speak TLS. It matches both error codes and
 * messages, because a failed write reports the cause only in its message.
 */
const NO_TLS =
  /http[ _]request|wrong[ _]version[ _]number|packet[ _]length|record[ _]type|record[ _]layer|unknown[ _]protocol/i;

/**
 * Whether the peer sent something other than TLS. `words` holds the code and message of an error.
 */
export function isNotTls(words: string): boolean {
  return NO_TLS.test(words);
}

/** The side that opens a connection to a broker. */
export type Caller = 'client' | 'broker';

const ASKS: Readonly<Record<Caller, string>> = { client: 'ssl.client.auth', broker: 'peer.ssl' };

type Sentence = (caller: Caller) => string;

const HANDSHAKE_FAULTS: readonly (readonly [code: RegExp, sentence: Sentence])[] = [
  [NO_TLS, (caller) => `A ${caller} connected to a TLS listener without TLS.`],
  [
    /DID_NOT_RETURN_A_CERTIFICATE/,
    (caller) => `A ${caller} presented no certificate, but ${ASKS[caller]} is required.`,
  ],
  [
    /ALERT_UNKNOWN_CA/,
    (caller) => `A ${caller} does not trust the authority (CA) of ssl.certificate.location.`,
  ],
  [
    /ALERT_CERTIFICATE_EXPIRED/,
    (caller) =>
      `A ${caller} says that the certificate in ssl.certificate.location has expired, or its authority (CA) has.`,
  ],
  [
    /ALERT_(BAD_CERTIFICATE|CERTIFICATE_UNKNOWN)/,
    (caller) =>
      `A ${caller} rejected the certificate in ssl.certificate.location: it does not trust the authority (CA), or the certificate does not name the host.`,
  ],
  [
    /UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/,
    (caller) => `A ${caller} does not support TLS 1.2 or newer.`,
  ],
  [
    /NO_SHARED_CIPHER|NO_SHARED_SIGNATURE/,
    (caller) => `A ${caller} supports none of the ciphers of this broker.`,
  ],
  [/HANDSHAKE_TIMEOUT/, (caller) => `A ${caller} did not finish the TLS handshake in time.`],
];

/**
 * Explains why a broker's TLS handshake with a caller failed. Returns undefined if the caller
 * merely disconnected.
 */
export function handshakeFault(code: string, caller: Caller): string | undefined {
  const known = HANDSHAKE_FAULTS.find(([pattern]) => pattern.test(code));
  if (known !== undefined) return known[1](caller);
  const certificate = certificateFault({ code });
  if (certificate !== undefined) return `The certificate of a ${caller} ${certificate}.`;
  return code.startsWith('ERR_')
    ? `The TLS handshake with a ${caller} failed: ${code}.`
    : undefined;
}
