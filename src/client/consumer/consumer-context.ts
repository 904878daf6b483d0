/** The state and settings shared by the components of one consumer. */
import type { ClientCluster } from '../cluster/client-cluster.ts';
import { type ClientContext, createParts, METADATA_MAX_AGE_MS } from '../client-context.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { clientEvents, type EventEmitter } from '../instrumentation-events.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import { optionalDuration, optionalNumber } from '../parse-numbers.ts';
import { pauseBefore, retryOptions, type RetrySettings } from '../retry.ts';
import type { Logger } from '../types/config.ts';
import type {
  ConsumerConfig,
  ConsumerEvents,
  ConsumerPayloads,
  GapPolicy,
} from '../types/consumer.ts';
import { RetryReport } from './retry-report.ts';

export const CONSUMER_EVENTS: ConsumerEvents = {
  ...clientEvents('consumer'),
  HEARTBEAT: 'consumer.heartbeat',
  COMMIT_OFFSETS: 'consumer.commit_offsets',
  GROUP_JOIN: 'consumer.group_join',
  FETCH_START: 'consumer.fetch_start',
  FETCH: 'consumer.fetch',
  START_BATCH_PROCESS: 'consumer.start_batch_process',
  END_BATCH_PROCESS: 'consumer.end_batch_process',
  STOP: 'consumer.stop',
  CRASH: 'consumer.crash',
  REBALANCING: 'consumer.rebalancing',
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics',
  GAP: 'consumer.gap',
};

export interface ConsumerSettings {
  readonly metadataMaxAge: number;
  readonly sessionTimeout: number;
  readonly rebalanceTimeout: number;
  readonly heartbeatInterval: number;
  readonly maxBytesPerPartition: number;
  readonly maxBytes: number;
  readonly allowAutoTopicCreation: boolean;
  readonly gapPolicy: GapPolicy;
  readonly readUncommitted: boolean;
}

export interface ConsumerContext {
  /**
   * The context of the Kafka client that created this consumer. The consumer uses it to create a
   * producer for retry topics, and to find the client's other group members.
   */
  readonly client: ClientContext;
  readonly platform: ClientPlatform;
  readonly cluster: ClientCluster;
  readonly emitter: EventEmitter<ConsumerPayloads>;
  readonly logger: Logger;
  readonly clientId: string;
  readonly retry: RetrySettings;
  /** The backoff before the n-th consecutive retry, counting from 1. */
  readonly backOffMs: (retry: number) => number;
  readonly settings: ConsumerSettings;
  readonly retrying: RetryReport;
}

export function createConsumerContext(
  client: ClientContext,
  config: ConsumerConfig,
): ConsumerContext {
  const { platform, clientId } = client;
  const settings = settingsOf(config);
  const retry = retryOptions(client.retry, config.retry);
  const { cluster, emitter, logger } = createParts<'consumer', ConsumerPayloads>(client, {
    namespace: 'consumer',
    eventTypes: Object.values(CONSUMER_EVENTS),
    config,
  });
  const backOffMs = (count: number): number => pauseBefore(count, retry, platform.random);
  const parts = { cluster, emitter, logger, retrying: new RetryReport(platform.clock) };
  return { client, platform, clientId, settings, retry, backOffMs, ...parts };
}

/**
 * Converts an error to a kafkajs error class. An unknown error is treated as a bug and is not
 * retried.
 */
export function asKafkaJSError(error: unknown): Error {
  const known = toKafkaJSError(error);
  return 'retriable' in known ? known : new KafkaJSNonRetriableError(known, { cause: known });
}

function settingsOf(config: ConsumerConfig): ConsumerSettings {
  const sessionTimeout = optionalDuration(config, 'sessionTimeout', 30_000);
  const heartbeatInterval = optionalDuration(config, 'heartbeatInterval', 3000);
  // The default applies only to `undefined`. As in kafkajs, `null` means false.
  const { allowAutoTopicCreation = true } = config;
  if (heartbeatInterval >= sessionTimeout) {
    throw new KafkaJSNonRetriableError(
      `heartbeatInterval (${heartbeatInterval}) must be lower than sessionTimeout (${sessionTimeout}); use about a third of it.`,
    );
  }
  const gapPolicy = config.gapPolicy ?? 'continue';
  if (!['reset', 'continue', 'fail'].includes(gapPolicy)) {
    throw new KafkaJSNonRetriableError(
      `Invalid gapPolicy '${gapPolicy}': it must be 'reset', 'continue' or 'fail'.`,
    );
  }
  return {
    sessionTimeout,
    heartbeatInterval,
    metadataMaxAge: optionalDuration(config, 'metadataMaxAge', METADATA_MAX_AGE_MS),
    rebalanceTimeout: optionalDuration(config, 'rebalanceTimeout', 60_000),
    maxBytesPerPartition: optionalNumber(config, 'maxBytesPerPartition', 1_048_576),
    maxBytes: optionalNumber(config, 'maxBytes', 10_485_760),
    allowAutoTopicCreation,
    gapPolicy,
    readUncommitted: Boolean(config.readUncommitted),
  };
}
