/** Opens one connection of a command. It loads the client, so import it on demand. */
import { openInCluster, OtherCluster } from '../../client/cluster/open-in-cluster.ts';
import { NODE_OPTIONS } from '../../client/connection/node-connection.ts';
import {
  openAnyConnection,
  openConnection,
  type FlotillaConnection,
  type OpenConnection,
} from '../../client/connection/open-connection.ts';
import { socketsWith } from '../../client/node/web-socket.ts';
import type { LoginOptions } from '../../client/types/authentication-options.ts';
import { tlsOptions } from './tls.ts';

/** The cluster to which an address must lead. Undefined for one that the user named. */
export type ClusterAt = (url: string) => string | undefined;

/** Rejects with `OtherCluster` if the only address leads to another cluster. */
export async function connectToCluster(
  urls: readonly string[],
  login: LoginOptions,
  clusterAt?: ClusterAt,
): Promise<FlotillaConnection> {
  const createSocket = socketsWith(tlsOptions(urls));
  let failure: unknown;
  const open: OpenConnection = (url, options) => {
    const clusterId = clusterAt?.(url);
    if (clusterId === undefined) return openConnection(createSocket, url, options);
    return openInCluster(clusterId, createSocket, url, options).catch((error: unknown) => {
      throw (failure = error);
    });
  };
  try {
    return await openAnyConnection(open, urls, { ...NODE_OPTIONS, ...login });
  } catch (error) {
    throw urls.length === 1 && failure instanceof OtherCluster ? failure : error;
  }
}
