import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import { tryLogins } from '../../client/login/password-logins.ts';
import type { LoginOptions } from '../../client/types/authentication-options.ts';
import type { ClusterAt } from './connect-to-cluster.ts';
import { loginsOf, type LoginFlags } from './read-credentials.ts';
import { tlsOptions } from './tls.ts';
import { problemOf } from '../../model/problem.ts';
import { failureIn } from './no-broker-reachable.ts';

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

  /** A token is sent to an address that must lead to a cluster only once a broker has responded. */
  readonly connect = async (
    urls: readonly string[],
    clusterAt?: ClusterAt,
  ): Promise<FlotillaConnection> => {
    const { connectToCluster } = await import('./connect-to-cluster.ts');
    const logins = (this.logins ??= await loginsOf(this.flags));
    const accepted = await tryLogins(logins, (login) => connectToCluster(urls, login, clusterAt));
    this.logins = accepted.logins;
    return accepted.connection;
  };
}

/**
 * Finds the refusal of a password by a broker with stale metadata. That is not final, so it arrives
 * as one of the reasons why no broker is reachable.
 */
export function staleLoginIn(error: unknown): string | undefined {
  const failure = failureIn(error, 'stale-password');
  return failure && problemOf(failure).text;
}
