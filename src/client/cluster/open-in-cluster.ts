/**
 * Opens a connection that must lead to one cluster. An advertised address may lead elsewhere from the
 * client's network, as `localhost` does at the near end of a tunnel, or after another cluster has
 * taken it over.
 */
import { BrokerError } from '../../model/errors.ts';
import {
  type CreateSocket,
  type FlotillaConnection,
  openConnection,
  type TimedConnectOptions,
} from '../connection/open-connection.ts';

export class OtherCluster extends BrokerError {}

export async function openInCluster(
  clusterId: string,
  createSocket: CreateSocket,
  url: string,
  options: TimedConnectOptions,
): Promise<FlotillaConnection> {
  const check = (found: string): void => {
    if (found === clusterId) return;
    throw new OtherCluster('NETWORK_EXCEPTION', `It leads to cluster ${found}, not ${clusterId}.`);
  };
  const login = options.login?.afterCheck(check);
  const connection = await openConnection(createSocket, url, { ...options, login });
  try {
    check(connection.hello.clusterId);
    return connection;
  } catch (error) {
    void connection.close();
    throw error;
  }
}
