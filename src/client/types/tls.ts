/**
 * TLS options for Node, as in kafkajs. Browsers use their own trust store, and ask the user for
 * client certificates.
 */
export interface TLSOptions {
  /** The authorities (CAs) to trust, as PEM, instead of those that Node trusts. */
  ca?: PEM | readonly PEM[] | undefined;
  /** The client's certificate, in PEM format. Its private key goes in `key`. */
  cert?: PEM | undefined;
  key?: PEM | undefined;
  passphrase?: string | undefined;
  /** If false, the client accepts any certificate. Use this only for testing. */
  rejectUnauthorized?: boolean | undefined;
  /** The name that the certificate must have, if it is not the host of the URL. */
  servername?: string | undefined;
}

type PEM = string | Uint8Array;
