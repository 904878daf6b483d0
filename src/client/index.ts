/** The Node entry point of 'flotilla' and 'flotilla/client'. */
import { createAssignerProtocol } from './consumer/index.ts';
import { nodePlatform } from './node/node-platform.ts';
import { createPartitioners } from './producer/partitioners.ts';

export { Kafka } from './node/kafka-client-class.ts';
export { PartitionAssigners } from './consumer/index.ts';
export const Partitioners = createPartitioners(nodePlatform.random);
export const AssignerProtocol = createAssignerProtocol(nodePlatform.toBytes);
export * from './node-and-browser-exports.ts';
export { FlotillaInvalidRecord } from './topic/errors.ts';
export type * from './topic/types.ts';

export { connect, connectAny } from './connection/connect-from-nodejs.ts';
export type {
  ConnectOptions,
  CreateSocket,
  FlotillaConnection,
} from './connection/connect-from-nodejs.ts';
export type { ServerHello, ServerLimits } from './connection/handshake-response.ts';
export type * from '../api/broker-api.ts';
export { BrokerError, type ErrorName } from '../model/errors.ts';
