import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import type { LoginOptions } from '../../client/types/authentication-options.ts';
import { loginsOf, type LoginFlags } from './read-credentials.ts';
import { tlsOptions } from './tls.ts';

/** Opens all connections of a command, with the same login. */
export class ConnectionFactory {
  private readonly flags: LoginFlags;
  private logins: readonly LoginOptions[] | undefined;

  constructor(flags: LoginFlags = {}) {
    this.flags = flags;
  }

  /**
   * Returns the credentials that the brokers accepted. A command may have several sets of
   * credentials, which `connect` tries in order. Before the first connection, this returns the
   * first set.
   */
  async login(): Promise<LoginOptions> {
    this.logins ??= await loginsOf(this.flags);
    return this.logins[0]!;
  }

  async connectWithoutLogin(url: string): Promise<FlotillaConnection> {
    const { connectAny } = await import('../../client/connection/node-connection.ts');
    return connectAny([url], { ssl: tlsOptions([url]) });
  }

  readonly connect = async (urls: readonly string[]): Promise<FlotillaConnection> => {
    const { connectAny } = await import('../../client/connection/node-connection.ts');
    const login = await this.login();
    try {
      return await connectAny(urls, { ...login, ssl: tlsOptions(urls) });
    } catch (error) {
      const others = this.logins!.slice(1);
      if (!isLoginRejected(error) || others.length === 0) throw error;
      this.logins = others;
      return this.connect(urls);
    }
  };
}

/**
 * True if the error is a SASL failure. This checks `errorName` rather than using `instanceof`,
 * because the client's error classes are loaded lazily.
 */
export function isLoginRejected(error: unknown): boolean {
  const { errorName = '' } = error as { readonly errorName?: string };
  return errorName.includes('SASL');
}
