/**
 * The browser entry point of 'flotilla' and 'flotilla/client'. It has the same API as index.ts, but
 * uses the global WebSocket.
 */
import { knownOptions } from '../model/option-checker.ts';
import { installBrowserCodecs } from './browser/browser-codecs.ts';
import * as plain from './browser/browser-connect.ts';
import { browserPlatform } from './browser/browser-platform.ts';
import type { ConnectOptions } from './connection/open-connection.ts';
import { createAssignerProtocol } from './consumer/index.ts';
import { Kafka as IsomorphicKafka } from './kafka.ts';
import { CONNECTION_RULES, connectionChecker } from './options/connection.ts';
import { createPartitioners } from './producer/partitioners.ts';
import type { AskShare } from './share/send-request.ts';
import { transactionCodec } from './transaction-protocol-codec.ts';
import type { KafkaConfig } from './types/config.ts';

installBrowserCodecs();

export class Kafka extends IsomorphicKafka {
  constructor(config: KafkaConfig) {
    super(config, browserPlatform);
  }
}

export { PartitionAssigners } from './consumer/index.ts';
export const Partitioners = createPartitioners(browserPlatform.random);
export const AssignerProtocol = createAssignerProtocol(browserPlatform.toBytes);
export * from './exports.ts';
export { FlotillaInvalidRecord } from './topic/errors.ts';
export type * from './topic/types.ts';
// For `import kafka from 'flotilla/client'`. In Node, the build adds the default export.
// oxlint-disable-next-line import/no-default-export, import/no-self-import -- as with kafkajs
export * as default from './browser.ts';

const askShare: AskShare = async (connection, request) =>
  (await import('./share/index.ts')).askShare(connection, request);

const CONNECT = knownOptions<ConnectOptions>('connect()', CONNECTION_RULES);

function checked(options: ConnectOptions | undefined): ConnectOptions {
  connectionChecker.check(CONNECT, options);
  return { transactionCodec, askShare, ...options };
}

export const connect: typeof plain.connect = (url, options) => plain.connect(url, checked(options));
export const connectAny: typeof plain.connectAny = (urls, options) =>
  plain.connectAny(urls, checked(options));
export type {
  ConnectOptions,
  CreateSocket,
  FlotillaConnection,
} from './connection/open-connection.ts';
export type { ServerHello, ServerLimits } from './connection/handshake-response.ts';
export type * from '../api/broker-api.ts';
export { BrokerError, type ErrorName } from '../model/errors.ts';
