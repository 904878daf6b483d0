/** Client authentication options. */
import type { Duration } from '../../model/duration.ts';

/** The login options of kafkajs. */
export type SASLOptions =
  | {
      mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512';
      username: string;
      password: string;
    }
  | { mechanism: 'oauthbearer'; oauthBearerProvider: () => Promise<{ value: string }> };

export interface LoginOptions {
  /** `{ mechanism, username, password }`, or `{ mechanism: 'oauthbearer', oauthBearerProvider }`. */
  sasl?: SASLOptions | undefined;
  /** Returns an OAuth bearer token. An alternative to `sasl`. */
  getToken?: (() => string | Promise<string>) | undefined;
  /**
   * The timeout in ms for `getToken` and `oauthBearerProvider`.
   * @default 10000
   */
  authenticationTimeout?: Duration | undefined;
  /**
   * The client renews a login at least this many ms before it expires.
   * @default 10000
   */
  reauthenticationThreshold?: Duration | undefined;
}
