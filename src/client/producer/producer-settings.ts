import { checkName } from '../admin/checks.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { optionalNumber } from '../numbers.ts';
import { RETRIES, retryOptions } from '../retry.ts';
import type { RetryOptions } from '../types/config.ts';
import type { ProducerConfig } from '../types/producer.ts';

export interface ProducerSettings {
  readonly isIdempotent: boolean;
  /** The application asked for it by name: then nothing may go out without. */
  readonly isIdempotentByName: boolean;
  readonly allowAutoTopicCreation: boolean;
  readonly retry: RetryOptions & { readonly retries: number };
  readonly maxInFlight: number;
  readonly lingerMs: number;
  readonly batchBytes: number;
  readonly bufferBytesMax: number;
  readonly bufferWaitMsMax: number;
  readonly deliveryTimeoutMs: number;
  readonly transactionalId: string | undefined;
  readonly transactionTimeout: number;
}

/**
 * Between two tries of a batch whose retries end with its time and not by number: a broker that is back is seen within a
 * second, as Kafka's producer does it (retry.backoff.max.ms). kafkajs's 30 s suit five retries.
 */
const RETRY_MS_MAX = 1000;

/** A broker remembers as many batches of a producer. */
const IN_FLIGHT_MAX = 5;

export function producerSettings(config: ProducerConfig, retry: RetryOptions): ProducerSettings {
  const isIdempotent = config.idempotent ?? true;
  // As with kafkajs, null is no.
  const { allowAutoTopicCreation = true } = config;
  const usualRetries = isIdempotent ? Number.MAX_SAFE_INTEGER : (retry.retries ?? RETRIES);
  const { retries = usualRetries } = retryOptions(config.retry);
  const usualRetry = retries === Number.MAX_SAFE_INTEGER ? { maxRetryTime: RETRY_MS_MAX } : {};
  if (isIdempotent && retries < 1) {
    throw new KafkaJSNonRetriableError(
      'An idempotent producer must be allowed to retry; set retry.retries to 1 or more, or idempotent: false.',
    );
  }
  if (config.transactionalId) checkName('transactionalId', config.transactionalId);
  const maxInFlight = optionalNumber(config, 'maxInFlightRequests', IN_FLIGHT_MAX, 1);
  return {
    isIdempotent,
    isIdempotentByName: config.idempotent === true,
    allowAutoTopicCreation,
    retry: { ...retryOptions(usualRetry, retry, config.retry), retries },
    maxInFlight: Math.min(maxInFlight, IN_FLIGHT_MAX),
    lingerMs: optionalNumber(config, 'lingerMs', 0),
    batchBytes: optionalNumber(config, 'batchBytes', 1024 * 1024),
    bufferBytesMax: optionalNumber(config, 'bufferBytesMax', 32 * 1024 * 1024),
    bufferWaitMsMax: optionalNumber(config, 'bufferWaitMsMax', 60_000),
    deliveryTimeoutMs: optionalNumber(config, 'deliveryTimeoutMs', 120_000),
    transactionalId: config.transactionalId || undefined,
    transactionTimeout: Math.ceil(optionalNumber(config, 'transactionTimeout', 60_000)),
  };
}
