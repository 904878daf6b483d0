/** Flotilla's client on the WebSocket listener and kafkajs on the Kafka listener, behind one API. */
import type { Kafka as KafkaJs } from 'kafkajs';
import { createRequire } from 'node:module';
import { crc32c } from '../../../src/base/crc32c.ts';
import { Kafka, logLevel } from '../../../src/client/index.ts';
import type { SecureCluster } from '../archive/secure-cluster.ts';

export type Protocol = 'websocket' | 'kafka';

/** kafkajs gets the native CRC, because its own would take a fifth of this process's time. */
function loadKafkajs(): typeof import('kafkajs') {
  const require = createRequire(import.meta.url);
  const path = require.resolve('kafkajs/src/protocol/recordBatch/crc32C');
  require(path);
  require.cache[path]!.exports = crc32c;
  process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
  return require('kafkajs') as typeof import('kafkajs');
}

const kafkajs = loadKafkajs();

export function clientOf(cluster: SecureCluster, protocol: Protocol, clientId: string): KafkaJs {
  const options = { ...cluster.login, clientId, connectionTimeout: 10_000 };
  if (protocol === 'websocket') {
    const kafka = new Kafka({ ...options, brokers: cluster.urls, logLevel: logLevel.NOTHING });
    return kafka as unknown as KafkaJs;
  }
  return new kafkajs.Kafka({
    ...options,
    brokers: cluster.processes.kafkaAddresses,
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { retries: 30, initialRetryTime: 50, maxRetryTime: 1000 },
  });
}
