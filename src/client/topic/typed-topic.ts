/** Implements `kafka.topic()`: one codec and schema for the producer and all kinds of consumers. */
import type { KnownOptions } from '../../model/option-checker.ts';
import { checkName } from '../admin/validate-arguments.ts';
import type { ClientContext } from '../client-context.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { Lifecycle } from '../lifecycle.ts';
import { CLOSE } from '../options/client.ts';
import { READ } from '../options/reader.ts';
import {
  checkBoolean,
  checkOptions,
  TOPIC,
  TOPIC_CONSUME,
  TOPIC_CONSUMER,
  TOPIC_MESSAGE,
  TOPIC_SCHEDULE,
  TOPIC_SCHEDULED_MESSAGE,
  TOPIC_SEND,
  TOPIC_TABLE,
  TOPIC_WORKER,
} from '../options/topic.ts';
import { optionalDuration } from '../parse-numbers.ts';
import { snapshotOf } from '../producer/encode-message.ts';
import { openTransactionOf } from '../producer/transaction/open-transaction.ts';
import { createShareConsumer } from '../share/consumer.ts';
import { readRecords } from '../topic-reader/record-async-iterator.ts';
import type { CloseOptions } from '../types/config.ts';
import type { Message, RecordMetadata, Sender } from '../types/producer.ts';
import type { ReadOptions, ReadStart, Table, TableOptions } from '../types/topic-reader.ts';
import { ConsumeLoop } from './consume-loop.ts';
import { all, andThen, isPromise, type MaybePromise } from './maybe-promise.ts';
import type { SharedProducers } from './shared-producers.ts';
import { TopicSender } from './topic-sender.ts';
import type { Tracer } from './tracer.ts';
import { TypedConsumer, type TypedConsumerParts } from './typed-consumer.ts';
import { TypedTable } from './typed-table.ts';
import { typedWorker } from './typed-worker.ts';
import type {
  ConsumeOptions,
  Receipt,
  ScheduledTopicMessage,
  Topic,
  TopicConsumer,
  TopicConsumerOptions,
  TopicLoop,
  TopicMessage,
  TopicOptions,
  TopicScheduleOptions,
  TopicSendOptions,
  TopicWorker,
  TopicWorkerOptions,
} from './types.ts';
import { ValueFormat } from './value-format.ts';

/** What the topic objects of one `Kafka` object share. */
export interface TopicParts {
  readonly client: ClientContext;
  readonly tracer: Tracer | undefined;
  readonly producers: SharedProducers;
}

type OneOrMany<T> = T | readonly T[];

export class TypedTopic<Value, Input> implements Topic<Value, Input> {
  readonly name: string;
  private readonly tracer: Tracer | undefined;
  /** The client's context, with a lifecycle for what this object starts. */
  private readonly context: ClientContext;
  private readonly format: ValueFormat<Value>;
  private readonly sender: TopicSender;

  constructor({ client, tracer, producers }: TopicParts, name: string, options: TopicOptions) {
    checkName('topic', name);
    if ((options as { '~standard'?: unknown } | null)?.['~standard']) {
      throw new KafkaJSNonRetriableError('Pass the schema as an option: topic(name, { schema }).');
    }
    checkOptions(client.checker, TOPIC, options);
    const owner = `The object for topic ${name}`;
    const lifecycle = new Lifecycle(client.platform.clock, owner, client.lifecycle);
    const context = { ...client, lifecycle };
    this.name = name;
    this.tracer = tracer;
    this.context = context;
    this.format = new ValueFormat(name, options, context);
    this.sender = new TopicSender(name, context, producers.prepare(name, options.producer ?? {}));
  }

  send(all: readonly TopicMessage<Input>[], options?: TopicSendOptions): Promise<RecordMetadata[]>;
  send(message: TopicMessage<Input>, options?: TopicSendOptions): Promise<Receipt>;
  send(
    given: OneOrMany<TopicMessage<Input>>,
    options?: TopicSendOptions,
  ): Promise<Receipt | RecordMetadata[]>;
  send(
    given: OneOrMany<TopicMessage<Input>>,
    options: TopicSendOptions = {},
  ): Promise<Receipt | RecordMetadata[]> {
    // The transaction reports the error too, so the application need not await this send.
    const result = this.sendMessages(given, options, (error): never => {
      result.catch(() => undefined);
      throw error;
    });
    return result;
  }

  private async sendMessages(
    given: OneOrMany<TopicMessage<Input>>,
    options: TopicSendOptions,
    failedInTransaction: (error: unknown) => never,
  ): Promise<Receipt | RecordMetadata[]> {
    this.check(TOPIC_SEND, options);
    const { transaction, ...rest } = options;
    const send = (sender: Sender, messages: Message[]): Promise<RecordMetadata[]> =>
      sender.send({ ...rest, topic: this.name, messages });
    const sent = transaction
      ? openTransactionOf(transaction)
          .sendWhenReady(
            async () => this.encode(TOPIC_MESSAGE, given),
            (sender, messages) => send(this.tracer?.sender(sender) ?? sender, messages),
          )
          .catch(failedInTransaction)
      : this.sender.submit(this.encode(TOPIC_MESSAGE, given), send, options.signal ?? undefined);
    // An `await` would keep the caller's messages in memory until they are acknowledged.
    return Array.isArray(given) ? sent : sent.then(receiptOf);
  }

  async schedule(
    given: OneOrMany<ScheduledTopicMessage<Input>>,
    options: TopicScheduleOptions,
  ): Promise<{ ids: string[] }> {
    this.check(TOPIC_SCHEDULE, options);
    const call = { ...options, topic: this.name };
    if (call.at instanceof Date) call.at = new Date(call.at);
    return this.sender.submit(this.encode(TOPIC_SCHEDULED_MESSAGE, given), (producer, messages) =>
      producer.schedule({ ...call, messages }),
    );
  }

  async cancelScheduled(ids: string[]): Promise<{ cancelled: string[] }> {
    this.checkCanSend();
    const call = { topic: this.name, ids: Array.isArray(ids) ? [...ids] : ids };
    return this.sender.submit([], (producer) => producer.cancelScheduled(call));
  }

  consumer(options: TopicConsumerOptions, extra?: unknown): TopicConsumer<Value> {
    rejectHandler('consumer', extra);
    return new TypedConsumer(this.consumerParts(TOPIC_CONSUMER, options), options);
  }

  consume(options: ConsumeOptions, extra?: unknown): ConsumeLoop<Value> {
    rejectHandler('consume', extra, 'consumer');
    return new ConsumeLoop(this.consumerParts(TOPIC_CONSUME, options), options);
  }

  read(options: ReadOptions = {}): TopicLoop<Value> & ReadStart {
    this.check(READ, options);
    const { context, name, format } = this;
    return readRecords(context, name, options, (record) => format.decode(record.partition, record));
  }

  table(options: TableOptions = {}): Table<NonNullable<Value>> {
    this.check(TOPIC_TABLE, options);
    return new TypedTable(this.context, this.format, options);
  }

  worker(options: TopicWorkerOptions, extra?: unknown): TopicWorker<Value> {
    rejectHandler('worker', extra);
    this.check(TOPIC_WORKER, options);
    const { fromBeginning, signal, ...config } = options;
    const consumer = createShareConsumer(this.context, config);
    return typedWorker({
      consumer: this.tracer?.worker(consumer, config.groupId) ?? consumer,
      format: this.format,
      lifecycle: this.context.lifecycle,
      fromBeginning: checkBoolean('fromBeginning', fromBeginning) ?? true,
      signal,
    });
  }

  async close(given?: CloseOptions): Promise<void> {
    // A listener for SIGTERM gets the name of the signal.
    const options = typeof given === 'string' ? {} : (given ?? {});
    this.check(CLOSE, options);
    await this.context.lifecycle.close(optionalDuration(options, 'graceMs', undefined));
    await this.sender.release();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Nothing is sent unless all messages are valid. */
  private encode(
    known: KnownOptions,
    given: OneOrMany<TopicMessage<Input>>,
  ): MaybePromise<Message[]> {
    this.checkCanSend();
    const messages = (Array.isArray(given) ? given : [given]) as readonly TopicMessage<Input>[];
    const encoded: MaybePromise<Message>[] = [];
    try {
      for (const message of messages) {
        this.check(known, message);
        // The caller may change the message while it waits for the connection or the validator.
        const copy: TopicMessage<unknown> = snapshotOf(message);
        const value = this.format.encode(message.value, message.key != null);
        encoded.push(andThen(value, (bytes) => ((copy.value = bytes), copy as Message)));
      }
    } catch (error) {
      // An earlier message's validator may still reject, which must not go unhandled.
      void Promise.allSettled(encoded.filter(isPromise));
      throw error;
    }
    return all(encoded);
  }

  private consumerParts(known: KnownOptions, options: ConsumeOptions): TypedConsumerParts<Value> {
    this.check(known, options);
    const { groupId } = options;
    if (!groupId || typeof groupId !== 'string') {
      throw new KafkaJSNonRetriableError(
        `${known.call} needs a groupId; read() works without one.`,
      );
    }
    return { client: this.context, format: this.format, tracer: this.tracer };
  }

  private check(known: KnownOptions, options: unknown): void {
    checkOptions(this.context.checker, known, options);
  }

  private checkCanSend(): void {
    this.context.lifecycle.checkOpen('calls');
  }
}

function rejectHandler(call: string, extra: unknown, instead = call): void {
  if (typeof extra !== 'function') return;
  throw new KafkaJSNonRetriableError(
    `${call}() takes no handler; use ${instead}(options).run(handler).`,
  );
}

function receiptOf([first]: RecordMetadata[]): Receipt {
  return { partition: first!.partition, offset: first!.baseOffset };
}
