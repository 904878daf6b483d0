/**
 * All public types of the client, with the names that kafkajs uses. As in kafkajs, offsets and
 * timestamps are decimal strings.
 */
export type { Duration } from '../model/duration.ts';
export type * from './types/bytes.ts';
export type * from './types/config.ts';
export type * from './types/authentication-options.ts';
export type * from './types/tls.ts';
export type * from './types/instrumentation-events.ts';
export type * from './types/producer.ts';
export type * from './types/consumer.ts';
export type * from './types/share.ts';
export type * from './types/admin.ts';
export type * from './types/topic-reader.ts';
