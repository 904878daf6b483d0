import { checkName } from '../admin/validate-arguments.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { optionalDuration, optionalNumber } from '../parse-numbers.ts';
import { RETRIES, retryOptions, type RetrySettings } from '../retry.ts';
import type { ProducerConfig } from '../types/producer.ts';

export interface ProducerSettings {
  readonly isIdempotent: boolean;
  /**
   * True if the application set `idempotent: true` explicitly instead of relying on the default.
   * The producer then rejects any send whose `acks` is not -1.
   */
  readonly isIdempotentByName: boolean;
  readonly allowAutoTopicCreation: boolean;
  readonly retry: RetrySettings & { readonly retries: number };
  readonly maxInFlight: number;
  readonly lingerMs: number;
  readonly batchBytes: number;
  readonly bufferBytesMax: number;
  readonly bufferWaitMsMax: number;
  readonly deliveryTimeoutMs: number;
  /**
   * The time after which a call fails even in the middle of an attempt. It is `deliveryTimeoutMs`,
   * or Infinity if that would leave no time for the first attempt.
   */
  readonly deadlineMs: number;
  readonly transactionalId: string | undefined;
  readonly transactionTimeout: number;
}

/**
 * The default maximum backoff when the number of retries is unlimited. The producer then notices a
 * recovered broker within a second, like Kafka's producer (retry.backoff.max.ms). The kafkajs
 * default of 30 s is meant for a limit of five retries.
 */
const RETRY_MS_MAX = 1000;

/**
 * The maximum number of requests in flight. It equals the number of batches that a broker remembers
 * per producer.
 */
const IN_FLIGHT_MAX = 5;

export function producerSettings(config: ProducerConfig, retry: RetrySettings): ProducerSettings {
  // Idempotence needs retries, so a producer that turns them off does not get it by default.
  const isIdempotent = config.idempotent ?? retryOptions(config.retry).retries !== 0;
  // Only `undefined` selects the default. As in kafkajs, `null` means false.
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
  const lingerMs = optionalDuration(config, 'lingerMs', 0);
  const deliveryTimeoutMs = optionalDuration(config, 'deliveryTimeoutMs', 120_000);
  const deadlineMs = deliveryTimeoutMs > lingerMs ? deliveryTimeoutMs : Infinity;
  return {
    isIdempotent,
    isIdempotentByName: config.idempotent === true,
    allowAutoTopicCreation,
    retry: { ...retryOptions(usualRetry, retry, config.retry), retries },
    maxInFlight: Math.min(maxInFlight, IN_FLIGHT_MAX),
    lingerMs,
    batchBytes: optionalNumber(config, 'batchBytes', 1024 * 1024),
    bufferBytesMax: optionalNumber(config, 'bufferBytesMax', 32 * 1024 * 1024),
    bufferWaitMsMax: Math.min(optionalDuration(config, 'bufferWaitMsMax', 60_000), deadlineMs),
    deliveryTimeoutMs,
    deadlineMs,
    transactionalId: config.transactionalId || undefined,
    transactionTimeout: Math.ceil(optionalDuration(config, 'transactionTimeout', 60_000)),
  };
}
