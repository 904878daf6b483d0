/**
 * Classifies produce errors. For example, it determines whether an error is transient, and whether
 * the batch might have been written despite the error.
 */
import type { Acks } from '../../api/broker-api.ts';
import { BrokerError, errorNameOf, ERRORS } from '../../model/errors.ts';
import { isThrottled, quotaExceeded } from '../../model/quota-error.ts';
import { protocolError, toKafkaJSError } from '../error-mapping.ts';
import {
  KafkaJSConnectionError,
  KafkaJSError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
  KafkaJSSASLAuthenticationError,
} from '../errors.ts';
import { reasonOf } from '../../model/problem.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';

const SEQUENCE_ERRORS: readonly string[] = [
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
];

/** True if the broker has already written the batch, but no longer knows its offset. */
export function isDuplicate(error: Error): boolean {
  return typeOf(error) === 'DUPLICATE_SEQUENCE_NUMBER';
}

/**
 * True for errors about the producer's sequence number, id or epoch. A batch can get such an error
 * merely because an earlier batch failed and is missing from the log.
 */
export function isSequenceError(error: Error): boolean {
  return SEQUENCE_ERRORS.includes(typeOf(error));
}

/**
 * True if the broker rejected this batch because the producer's previous batch was lost. With
 * acks=1, that happens when a leader acknowledges a batch and dies before replicating it.
 *
 * The broker writes batches only in sequence, so the rejected batch cannot be in the log either.
 * Resending it cannot create a duplicate.
 */
export function isPreviousBatchLost(error: Error, acks: Acks): boolean {
  return acks === 1 && typeOf(error) === 'OUT_OF_ORDER_SEQUENCE_NUMBER';
}

/** True if a single record can make the broker reject a batch like this, apart from its size. */
export function isInvalidRecord(error: Error): boolean {
  const type = typeOf(error);
  if (reasonOf(error) === 'key-not-granted') return true;
  return type === 'INVALID_RECORD' || type === 'INVALID_TIMESTAMP';
}

/** The records that the broker has named as invalid, by their index in the batch. */
export function faultyRecordsOf({ cause }: Error): readonly number[] {
  return (cause instanceof BrokerError && cause.faultyRecords) || [];
}

/** The broker's own text counts the records of a batch, which the application does not know. */
export function keyMissing({ cause }: Error): Error {
  const message = 'It has no key, which each record of a compacted topic needs.';
  return protocolError('INVALID_RECORD', message, cause);
}

export function isOutcomeUnknown(error: Error): boolean {
  if (error instanceof KafkaJSSASLAuthenticationError) return false;
  if (!(error instanceof KafkaJSProtocolError)) return true;
  return ERRORS[errorNameOf(error.code)].written === 'maybe';
}

/** The cause of a failure at the delivery deadline, if no attempt has failed by then. */
export function timedOut(timeoutMs: number): Error {
  return new KafkaJSError(`No broker responded within deliveryTimeoutMs (${timeoutMs} ms).`);
}

/** The error of a call that has reached its delivery deadline. */
export function expired(cause: Error, retryCount = 0): Error {
  return new KafkaJSNumberOfRetriesExceeded(cause, { retryCount, retryTime: 0 });
}

export function isOverQuota(error: Error): boolean {
  return isThrottled(error.cause);
}

/** The cause of a failure at the delivery deadline, if the quota kept the batch from being sent. */
export function overQuota(): Error {
  return toKafkaJSError(quotaExceeded('producer_byte_rate', 0));
}

export function isLostConnection(error: Error): boolean {
  return error instanceof KafkaJSConnectionError;
}

/**
 * True for errors that clear up eventually, so a producer with unlimited retries waits them out.
 */
export function isTransient(error: Error): boolean {
  return !isSequenceError(error) && !isUnknownPartition(error);
}

export function isUnknownPartition(error: Error): boolean {
  return typeOf(error) === 'UNKNOWN_TOPIC_OR_PARTITION';
}

/** A batch is only queued for a partition that existed, so an unknown one has been deleted. */
export function explained(error: Error): Error {
  if (!isUnknownPartition(error)) return error;
  return protocolError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `The topic was deleted or recreated after the producer chose the partition of these records, so they were not written. ${error.message}`,
  );
}
