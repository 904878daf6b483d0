/** The options that each call of a typed topic accepts. Any other option is an error. */
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { ReadOptions, TableOptions } from '../types/topic-reader.ts';
import type {
  ConsumeOptions,
  ScheduledTopicMessage,
  TopicMessage,
  TopicOptions,
  TopicScheduleOptions,
  TopicSendOptions,
  TopicWorkerOptions,
} from './types.ts';

interface OptionsByCall {
  'topic()': TopicOptions;
  producer: NonNullable<TopicOptions['producer']>;
  'send()': TopicSendOptions;
  'A message': TopicMessage<unknown>;
  'schedule()': TopicScheduleOptions;
  'A scheduled message': ScheduledTopicMessage<unknown>;
  'consume()': ConsumeOptions;
  'read()': ReadOptions;
  'table()': TableOptions;
  'worker()': TopicWorkerOptions;
}

const KNOWN: { readonly [Call in keyof OptionsByCall]: readonly (keyof OptionsByCall[Call])[] } = {
  'topic()': ['schema', 'codec', 'tombstones', 'producer'],
  producer: [
    'createPartitioner',
    'retry',
    'metadataMaxAge',
    'allowAutoTopicCreation',
    'idempotent',
    'maxInFlightRequests',
    'lingerMs',
    'batchBytes',
    'bufferBytesMax',
    'bufferWaitMsMax',
    'deliveryTimeoutMs',
  ],
  'send()': ['acks', 'timeout', 'compression', 'signal'],
  'A message': ['key', 'value', 'headers', 'partition', 'timestamp'],
  'schedule()': ['delay', 'at'],
  'A scheduled message': ['key', 'value', 'headers', 'partition', 'id'],
  'consume()': [
    'groupId',
    'fromBeginning',
    'deadLetters',
    'signal',
    'groupProtocol',
    'groupInstanceId',
    'sessionTimeout',
    'heartbeatInterval',
    'rebalanceTimeout',
    'partitionAssigners',
    'metadataMaxAge',
    'maxBytes',
    'maxBytesPerPartition',
    'gapPolicy',
    'retry',
    'allowAutoTopicCreation',
    'readUncommitted',
  ],
  'read()': ['since', 'until', 'key', 'keyPrefix', 'partition', 'signal'],
  'table()': ['keyPrefix'],
  'worker()': [
    'groupId',
    'fromBeginning',
    'concurrency',
    'fetchAhead',
    'handlerTimeout',
    'attempts',
    'rateLimit',
    'retryDelay',
    'deadLetterTopic',
    'allowAutoTopicCreation',
    'retry',
  ],
};

export function checkOptions(call: keyof OptionsByCall, options: unknown): void {
  const known: readonly string[] = KNOWN[call];
  const isObject = typeof options === 'object' && options !== null;
  const unknown = isObject && Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const fault = isObject ? `has no option ${unknown}` : 'needs an object';
    throw new KafkaJSNonRetriableError(`${call} ${fault}; use ${known.join(', ')}.`);
  }
  const { signal } = options as { signal?: Partial<AbortSignal> };
  if (signal != null && typeof signal.addEventListener !== 'function') {
    throw new KafkaJSNonRetriableError('signal must be an AbortSignal, such as controller.signal.');
  }
}

/** A string such as 'false' from an environment variable must not count as true. */
export function checkBoolean(name: string, value: unknown): boolean | undefined {
  if (value == null || typeof value === 'boolean') return value ?? undefined;
  throw new KafkaJSNonRetriableError(`${name} must be true or false.`);
}
