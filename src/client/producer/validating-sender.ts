/**
 * Implements `send` and `sendBatch` for producers and transactions: validates the arguments and
 * passes them to the RecordSender.
 */
import type { TransactionClaim } from '../../model/transaction-types.ts';
import { CompressionTypes } from '../kafkajs-enums.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { optionalDuration, optionalNumber, wholeNumber } from '../parse-numbers.ts';
import type {
  ProducerBatch,
  ProducerRecord,
  RecordMetadata,
  TopicMessages,
} from '../types/producer.ts';
import type { SendOptions } from './producer-batch.ts';
import type { ProducerSettings } from './producer-settings.ts';
import type { RecordSender } from './record-sender.ts';
import type { OptionChecker } from '../../model/option-checker.ts';
import { MESSAGE, SEND, SEND_BATCH, warnIfSeconds } from '../options/producer.ts';

export interface ValidatingSenderOptions {
  readonly sender: RecordSender;
  readonly settings: ProducerSettings;
  readonly checker: OptionChecker;
  /** Throws unless the producer is connected. */
  readonly checkState: () => void;
  readonly transaction?: TransactionClaim;
}

const KNOWN_COMPRESSIONS: ReadonlySet<unknown> = new Set(Object.values(CompressionTypes));

export class ValidatingSender {
  private readonly options: ValidatingSenderOptions;

  constructor(options: ValidatingSenderOptions) {
    this.options = options;
  }

  /**
   * This method is not `async`, because an async function's overhead is about as large as the whole
   * cost of sending one record.
   */
  send(record: ProducerRecord): Promise<RecordMetadata[]> {
    try {
      this.options.checker.check(SEND, record);
      const options = this.check([record], record);
      return this.options.sender.send(record.topic, record.messages, options, record.signal);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  async sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]> {
    const { topicMessages = [], signal } = batch;
    if ('messages' in batch) {
      throw new KafkaJSNonRetriableError(
        'sendBatch expects topicMessages; for a single topic, call send.',
      );
    }
    this.options.checker.check(SEND_BATCH, batch);
    const options = this.check(topicMessages, batch);
    // Prepare all topics first, so that nothing is sent if one is invalid.
    const prepared = mergeTopics(topicMessages).map(({ topic, messages }) => {
      for (const { partition } of messages) wholeNumber('partition', partition ?? 0, 0);
      return this.options.sender.prepare(topic, messages, options, signal);
    });
    const [first, ...more] = prepared.map((one) => this.options.sender.sendPrepared(one));
    if (first === undefined || more.length === 0) return first ?? [];
    return (await Promise.all([first, ...more])).flat();
  }

  private check(
    topicMessages: readonly TopicMessages[],
    batch: ProducerBatch | ProducerRecord,
  ): SendOptions {
    for (const one of topicMessages) checkMessages(one, this.options.checker);
    const options = this.sendOptions(batch);
    this.options.checkState();
    return options;
  }

  private sendOptions(batch: ProducerBatch | ProducerRecord): SendOptions {
    const { settings, transaction } = this.options;
    const acks =
      batch.acks === 'all' ? -1 : optionalNumber(batch as { acks?: number }, 'acks', -1, -1);
    const timeoutMs = optionalDuration(batch, 'timeout', undefined);
    const compression = batch.compression ?? CompressionTypes.None;
    if (acks !== -1 && acks !== 0 && acks !== 1) {
      throw new KafkaJSNonRetriableError('acks must be -1 (all), 1 (the leader) or 0 (none).');
    }
    if (transaction && acks !== -1) {
      throw new KafkaJSNonRetriableError('A transaction requires acks -1; remove the setting.');
    }
    if (settings.isIdempotentByName && acks !== -1) {
      throw new KafkaJSNonRetriableError(
        'A producer with idempotent: true requires acks -1; remove one of the two settings.',
      );
    }
    if (!KNOWN_COMPRESSIONS.has(compression)) {
      throw new KafkaJSNonRetriableError(
        `Unknown compression ${compression}; use one of CompressionTypes.`,
      );
    }
    const isIdempotent = settings.isIdempotent && acks === -1;
    const isTraced = batch.trace === true;
    const options: SendOptions = { acks, timeoutMs, compression, isIdempotent, isTraced };
    return transaction ? { ...options, isIdempotent: true, transaction } : options;
  }
}

function checkMessages({ topic, messages }: TopicMessages, checker: OptionChecker): void {
  if (!topic) throw new KafkaJSNonRetriableError('send needs a topic.');
  if (!Array.isArray(messages)) {
    throw new KafkaJSNonRetriableError(`The messages for topic "${topic}" must be an array.`);
  }
  for (const message of messages) {
    checker.check(MESSAGE, message);
    if (message?.timestamp) warnIfSeconds(checker, message.timestamp);
    if (message?.value !== undefined) continue;
    throw new KafkaJSNonRetriableError(
      `A message for topic "${topic}" has no value; set it to null to write a tombstone.`,
    );
  }
}

/** Merges entries for the same topic, preserving the message order. */
function mergeTopics(topicMessages: readonly TopicMessages[]): TopicMessages[] {
  if (topicMessages.length < 2) return [...topicMessages];
  const merged = new Map<string, TopicMessages>();
  for (const { topic, messages } of topicMessages) {
    const before = merged.get(topic)?.messages ?? [];
    merged.set(topic, { topic, messages: [...before, ...messages] });
  }
  return [...merged.values()];
}
