/**
 * The exports that the Node and browser builds of the client have in common: the kafkajs constants,
 * the error classes and all types. Each build exports its own Kafka class.
 */
export * from './kafkajs-enums.ts';
export {
  KafkaJSAggregateError,
  KafkaJSAlterPartitionReassignmentsError,
  KafkaJSBrokerNotFound,
  KafkaJSConnectionClosedError,
  KafkaJSConnectionError,
  KafkaJSCreateTopicError,
  KafkaJSDeleteGroupsError,
  KafkaJSDeleteTopicRecordsError,
  KafkaJSError,
  KafkaJSGroupCoordinatorNotFound,
  KafkaJSInvalidLongError,
  KafkaJSInvalidVarIntError,
  KafkaJSInvariantViolation,
  KafkaJSFetcherRebalanceError,
  KafkaJSLockTimeout,
  KafkaJSMemberIdRequired,
  KafkaJSMetadataNotLoaded,
  KafkaJSNoBrokerAvailableError,
  KafkaJSNonRetriableError,
  KafkaJSNotImplemented,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSOffsetOutOfRange,
  KafkaJSPartialMessageError,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
  KafkaJSServerDoesNotSupportApiKey,
  KafkaJSStaleTopicMetadataAssignment,
  KafkaJSTimeout,
  KafkaJSTopicMetadataNotLoaded,
  KafkaJSUnsupportedMagicByteInMessageSet,
  FlotillaBufferFull,
  FlotillaOutcomeUnknown,
} from './errors.ts';
export { FlotillaOpenTransaction } from './topic-reader/open-transactions.ts';
export { FlotillaGrantsChanged } from './topic-reader/visible-keys.ts';
export { CompressionCodecs, type CompressionCodec } from './codecs/compression-codecs.ts';
export type * from './types.ts';
