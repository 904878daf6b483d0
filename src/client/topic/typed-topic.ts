/** Implements `kafka.topic()`: one codec and schema for the producer and all kinds of consumers. */
import type { KnownOptions } from '../../model/option-checker.ts';
import { checkName } from '../admin/validate-arguments.ts';
import type { ClientContext } from '../client-context.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { READ } from '../options/reader.ts';
import {
  checkBoolean,
  checkOptions,
  TOPIC,
  TOPIC_CONSUME,
  TOPIC_MESSAGE,
  TOPIC_SCHEDULE,
  TOPIC_SCHEDULED_MESSAGE,
  TOPIC_SEND,
  TOPIC_TABLE,
  TOPIC_WORKER,
} from '../options/topic.ts';
import type { Consumer, ConsumerConfig } from '../types/consumer.ts';
import type { Message, Producer, ProducerConfig, RecordMetadata } from '../types/producer.ts';
import type { ShareConsumer, ShareConsumerConfig } from '../types/share.ts';
import type { ReadOptions, RecordLoop, Table, TableOptions } from '../types/topic-reader.ts';
import { ConsumeLoop } from './consume-loop.ts';
import { closedError, Resources } from './resources.ts';
import { TopicSender } from './topic-sender.ts';
import { TypedTable } from './typed-table.ts';
import { typedWorker } from './typed-worker.ts';
import type {
  ConsumeOptions,
  Receipt,
  ScheduledTopicMessage,
  Topic,
  TopicLoop,
  TopicMessage,
  TopicOptions,
  TopicRecord,
  TopicScheduleOptions,
  TopicSendOptions,
  TopicWorker,
  TopicWorkerOptions,
} from './types.ts';
import { andThen, copyIfBytes, isPromise, type MaybePromise, ValueFormat } from './value-format.ts';

/** The `Kafka` object. In Node, its methods add tracing. */
interface Clients {
  producer(config: ProducerConfig): Producer;
  consumer(config: ConsumerConfig): Consumer;
  shareConsumer(config: ShareConsumerConfig): ShareConsumer;
  read(topic: string, options: ReadOptions): RecordLoop;
}

type OneOrMany<T> = T | readonly T[];

export class TypedTopic<Value, Input> implements Topic<Value, Input> {
  readonly name: string;
  private readonly clients: Clients;
  private readonly context: ClientContext;
  private readonly format: ValueFormat<Value>;
  private readonly sender: TopicSender;
  private readonly resources: Resources;
  private closing: Promise<void> | undefined;
  /** Stays true at the start of `close`, because running jobs may still send. */
  private canSend = true;

  constructor(clients: Clients, context: ClientContext, name: string, options: TopicOptions) {
    checkName('topic', name);
    if ((options as { '~standard'?: unknown } | null)?.['~standard']) {
      throw new KafkaJSNonRetriableError('Pass the schema as an option: topic(name, { schema }).');
    }
    checkOptions(context.checker, TOPIC, options);
    this.name = name;
    this.clients = clients;
    this.context = context;
    this.format = new ValueFormat(name, options, context.platform);
    this.sender = new TopicSender(clients.producer(options.producer ?? {}));
    this.resources = new Resources(name);
  }

  send(all: readonly TopicMessage<Input>[], options?: TopicSendOptions): Promise<RecordMetadata[]>;
  send(message: TopicMessage<Input>, options?: TopicSendOptions): Promise<Receipt>;
  send(
    given: OneOrMany<TopicMessage<Input>>,
    options?: TopicSendOptions,
  ): Promise<Receipt | RecordMetadata[]>;
  async send(
    given: OneOrMany<TopicMessage<Input>>,
    options: TopicSendOptions = {},
  ): Promise<Receipt | RecordMetadata[]> {
    this.check(TOPIC_SEND, options);
    const call = { ...options, topic: this.name };
    const receipts = await this.sender.submit(
      this.encode(TOPIC_MESSAGE, given),
      (producer, messages) => producer.send({ ...call, messages }),
      options.signal ?? undefined,
    );
    if (Array.isArray(given)) return receipts;
    const { partition, baseOffset } = receipts[0]!;
    return { partition, offset: baseOffset };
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

  consume(options: ConsumeOptions): TopicLoop<Value> {
    this.check(TOPIC_CONSUME, options);
    const { fromBeginning, deadLetters, signal, ...config } = options;
    if (!config.groupId) {
      throw new KafkaJSNonRetriableError('consume() needs a groupId; read() works without one.');
    }
    return new ConsumeLoop({
      consumer: this.clients.consumer(config),
      clock: this.context.platform.clock,
      format: this.format,
      resources: this.resources,
      fromBeginning: checkBoolean('fromBeginning', fromBeginning) ?? false,
      deadLetters: checkBoolean('deadLetters', deadLetters) ?? false,
      signal,
    });
  }

  read(options: ReadOptions = {}): TopicLoop<Value> {
    this.check(READ, options);
    const { format, resources } = this;
    const source = this.clients.read(this.name, options);
    async function* decoded(): AsyncGenerator<TopicRecord<Value>, undefined, undefined> {
      resources.add(loop);
      try {
        for await (const record of source) yield format.decode(record.partition, record);
      } finally {
        resources.delete(loop);
      }
    }
    const records = decoded();
    const leave = async (): Promise<IteratorResult<TopicRecord<Value>, undefined>> => {
      // A generator that waits for a record cannot return until its source has ended.
      await source.return!();
      return records.return(undefined);
    };
    const loop: TopicLoop<Value> = {
      next: () => records.next(),
      return: leave,
      [Symbol.asyncIterator]: () => loop,
      [Symbol.asyncDispose]: async () => void (await leave()),
    };
    return loop;
  }

  table(options: TableOptions = {}): Table<NonNullable<Value>> {
    this.check(TOPIC_TABLE, options);
    return new TypedTable(this.context, this.format, options, this.resources);
  }

  worker(options: TopicWorkerOptions): TopicWorker<Value> {
    this.check(TOPIC_WORKER, options);
    const { fromBeginning, ...config } = options;
    return typedWorker(
      this.clients.shareConsumer(config),
      this.format,
      checkBoolean('fromBeginning', fromBeginning) ?? true,
      this.resources,
    );
  }

  close(): Promise<void> {
    this.closing ??= this.resources.close().then(() => {
      this.canSend = false;
      return this.sender.close(this.context.platform.clock, this.context.requestTimeoutMs);
    });
    return this.closing;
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
        const copy = snapshotOf(message);
        const value = this.format.encode(message.value, message.key != null);
        encoded.push(andThen(value, (bytes) => ({ ...copy, value: bytes })));
      }
    } catch (error) {
      // An earlier message's validator may still reject, which must not go unhandled.
      void Promise.allSettled(encoded.filter(isPromise));
      throw error;
    }
    if (!encoded.some(isPromise)) return encoded as Message[];
    return Promise.all(encoded.map((message) => Promise.resolve(message)));
  }

  private check(known: KnownOptions, options: unknown): void {
    checkOptions(this.context.checker, known, options);
  }

  private checkCanSend(): void {
    if (!this.canSend) throw closedError(this.name);
  }
}

function snapshotOf(message: TopicMessage<unknown>): Omit<Message, 'value'> {
  const { key, headers } = message;
  const copy = { ...message };
  if (key) copy.key = copyIfBytes(key);
  // Headers of another type, such as a Map, are left for the producer to reject.
  if (!headers || typeof headers !== 'object' || Symbol.iterator in headers) return copy;
  copy.headers = Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.map(copyIfBytes) : copyIfBytes(value),
    ]),
  );
  return copy;
}
