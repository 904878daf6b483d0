/** The Node entry point of 'flotilla' and 'flotilla/client'. */
import { createAssignerProtocol } from './consumer/index.ts';
import { nodePlatform } from './node/node-platform.ts';
import { createPartitioners } from './producer/partitioners.ts';

export { Kafka } from './node/kafka.ts';
export { PartitionAssigners } from './consumer/index.ts';
export const Partitioners = createPartitioners(nodePlatform.random);
export const AssignerProtocol = createAssignerProtocol(nodePlatform.toBytes);
export * from './exports.ts';
export { FlotillaInvalidRecord } from './topic/errors.ts';
export type * from './topic/types.ts';

export { connect, connectAny } from './connection/node-connection.ts';
export type {
  ConnectOptions,
  CreateSocket,
  FlotillaConnection,
} from './connection/node-connection.ts';
export type { ServerHello, ServerLimits } from './connection/handshake-response.ts';
export type * from '../api/broker-api.ts';
export { BrokerError, type ErrorName } from '../model/errors.ts';
