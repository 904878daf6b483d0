import type { KafkaConfig } from '../../client/types/config.ts';
import type { ClusterClient } from './cluster-client.ts';
import type { ConnectionFactory } from './connection-factory.ts';
import { tlsOptions } from './tls.ts';

/**
 * Builds a client library config from the command's broker addresses and credentials. It is for
 * commands that use the library's producer or consumer.
 */
export async function kafkaConfig(
  { urls }: ClusterClient,
  connector: ConnectionFactory,
  clientId: string,
): Promise<KafkaConfig> {
  const [{ socketsWith }, { logLevel }] = await Promise.all([
    import('../../client/node/web-socket.ts'),
    import('../../client/kafkajs-enums.ts'),
  ]);
  return {
    ...(await connector.login()),
    brokers: urls,
    createSocket: socketsWith(tlsOptions(urls)),
    clientId,
    logLevel: logLevel.NOTHING,
  };
}
