/**
 * Spans that follow OpenTelemetry's semantic conventions for messaging and for Kafka.
 *
 * This module does not import `@opentelemetry/api`. It uses the global through which all 1.x copies
 * of that package share the registered SDK. That way bundlers have no optional import to resolve,
 * and tracing still works in an application that has bundled the API.
 */
import type {
  Attributes,
  Context,
  ContextManager,
  Link,
  Span,
  SpanKind,
  SpanStatusCode,
  TextMapGetter,
  TextMapPropagator,
  TracerProvider,
} from '@opentelemetry/api';
import type { TracedBatch } from '../topic/tracer.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import type { Message, RecordMetadata, TopicMessages } from '../types/producer.ts';
import { CLIENT_VERSION } from '../version.ts';

interface Sdk {
  readonly trace?: TracerProvider;
  readonly context?: ContextManager;
  readonly propagation?: TextMapPropagator;
}

interface Source {
  readonly topic: string;
  readonly partition: number;
}

interface SpanStart {
  readonly operation: 'send' | 'process';
  readonly topic: string | undefined;
  readonly kind: SpanKind;
  readonly parent: Context;
  readonly links: Link[];
  readonly attributes: Attributes;
}

const SDK_KEY = Symbol.for('opentelemetry.js.api.1');
const SPAN_KEY = Symbol.for('OpenTelemetry Context Key SPAN');
const CLIENT: SpanKind.CLIENT = 2;
const PRODUCER: SpanKind.PRODUCER = 3;
const CONSUMER: SpanKind.CONSUMER = 4;
const ERROR: SpanStatusCode.ERROR = 2;
/** The OpenTelemetry SDK's default limit on links per span. */
const LINKS_MAX = 128;
const ROOT_CONTEXT = contextOf(new Map());
const utf8 = new TextDecoder('utf-8', { fatal: true });

const HEADERS: TextMapGetter<Record<string, unknown>> = {
  keys: (headers) => Object.keys(headers),
  get: (headers, name) => textOf([headers[name]].flat().at(-1)),
};

/** True once the application has registered a tracer provider. */
export function isTracing(): boolean {
  return sdk()?.trace !== undefined;
}

export class Spans {
  private readonly clientId: string;
  private readonly server: Attributes;

  constructor(clientId: string, brokers: unknown) {
    this.clientId = clientId;
    this.server = serverOf(brokers);
  }

  /**
   * Starts a span and calls `send` synchronously. The span's trace context is added to a copy of
   * each message.
   *
   * A message that already has a trace context, such as one from an outbox table, is sent
   * unchanged, and the span links to that context. OpenTelemetry's conventions forbid replacing it.
   */
  async send(
    topicMessages: TopicMessages[],
    send: (traced: TopicMessages[]) => Promise<RecordMetadata[]>,
  ): Promise<RecordMetadata[]> {
    const all = topicMessages.flatMap(({ messages }) => messages);
    if (all.length === 0) return send(topicMessages);
    const topics = new Set(topicMessages.map(({ topic }) => topic));
    const parent = sdk()?.context?.active() ?? ROOT_CONTEXT;
    const untraced = new Set(all.filter((message) => !spanIn(extract(message))));
    const span = this.start({
      operation: 'send',
      topic: topics.size === 1 ? topicMessages[0]!.topic : undefined,
      kind: untraced.size > 0 ? PRODUCER : CLIENT,
      parent,
      links: linksTo(all.filter((message) => !untraced.has(message))),
      attributes: all.length === 1 ? attributesOf(all[0]!) : countOf(all),
    });
    return endAfter(span, async () => {
      const carrier = inject(parent.setValue(SPAN_KEY, span));
      const results = await send(
        topicMessages.map(({ topic, messages }) => ({
          topic,
          messages: messages.map((one) => (untraced.has(one) ? withHeaders(one, carrier) : one)),
        })),
      );
      if (results.length !== 1) return results;
      const { partition, baseOffset = '-1' } = results[0]!;
      span.setAttribute('messaging.destination.partition.id', String(partition));
      if (all.length === 1 && Number(baseOffset) >= 0) {
        span.setAttribute('messaging.kafka.offset', Number(baseOffset));
      }
      return results;
    });
  }

  /**
   * Runs `handle` in a span for one consumed message. The span's parent is the producer's span from
   * the message headers, rather than the span that was active when the consumer started.
   */
  process<Result>(
    source: Source,
    message: KafkaMessage,
    groupId: string | undefined,
    handle: () => Result | Promise<Result>,
  ): Promise<Result> {
    const parent = extract(message);
    const span = this.start({
      operation: 'process',
      topic: source.topic,
      kind: CONSUMER,
      parent,
      links: linksTo([message]),
      attributes: {
        ...consumerAttributes(source, groupId),
        ...attributesOf(message),
        'messaging.kafka.offset': Number(message.offset),
      },
    });
    return endAfter(span, () => runIn(parent.setValue(SPAN_KEY, span), handle));
  }

  /**
   * Runs the `eachBatch` handler in a span. A batch can hold records from many producers, so the
   * span has no single parent. It starts a new trace, with links to the producers' traces.
   */
  processBatch<Result>(
    batch: TracedBatch,
    groupId: string | undefined,
    handle: () => Result | Promise<Result>,
  ): Promise<Result> {
    const span = this.start({
      operation: 'process',
      topic: batch.topic,
      kind: CONSUMER,
      parent: ROOT_CONTEXT,
      links: linksTo(batch.messages),
      attributes: { ...consumerAttributes(batch, groupId), ...countOf(batch.messages) },
    });
    return endAfter(span, () => runIn(ROOT_CONTEXT.setValue(SPAN_KEY, span), handle));
  }

  private start({ operation, topic, kind, parent, links, attributes }: SpanStart): Span {
    const name = topic === undefined ? operation : `${operation} ${topic}`;
    const all = {
      'messaging.system': 'kafka',
      'messaging.operation.name': operation,
      'messaging.operation.type': operation,
      'messaging.client.id': this.clientId,
      'messaging.destination.name': topic,
      ...this.server,
      ...attributes,
    };
    const tracer = sdk()!.trace!.getTracer('flotilla', CLIENT_VERSION);
    return tracer.startSpan(name, { kind, links, attributes: all }, parent);
  }
}

/** The first configured broker stands for the cluster, because one call may use several. */
function serverOf(brokers: unknown): Attributes {
  const first = Array.isArray(brokers) ? String(brokers[0]) : '';
  const address = first.includes('://') ? first : `ws://${first}`;
  if (!URL.canParse(address)) return {};
  const { hostname, port } = new URL(address);
  return { 'server.address': hostname, 'server.port': Number(port) || undefined };
}

function sdk(): Sdk | undefined {
  return (globalThis as { [SDK_KEY]?: Sdk })[SDK_KEY];
}

function contextOf(values: ReadonlyMap<symbol, unknown>): Context {
  const setValue = (key: symbol, value: unknown): Context =>
    contextOf(new Map(values).set(key, value));
  return {
    getValue: (key) => values.get(key),
    setValue,
    deleteValue: (key) => setValue(key, undefined),
  };
}

function spanIn(context: Context): Span | undefined {
  return context.getValue(SPAN_KEY) as Span | undefined;
}

function runIn<Result>(context: Context, work: () => Result): Result {
  const manager = sdk()?.context;
  return manager === undefined ? work() : manager.with(context, work);
}

async function endAfter<Result>(span: Span, work: () => Result | Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    const { type, name, message } = Object(error) as Record<string, unknown>;
    // A subclass of Error inherits the name 'Error' unless it sets its own.
    const className = name === 'Error' ? (error as Error).constructor.name || name : name;
    // A protocol error has Kafka's error name as its `type`.
    span.setAttribute('error.type', textOf(type) ?? textOf(className) ?? '_OTHER');
    span.setStatus({ code: ERROR, message: textOf(message) ?? '' });
    if (error instanceof Error) span.recordException(error);
    throw error;
  } finally {
    span.end();
  }
}

function extract({ headers }: Message | KafkaMessage): Context {
  if (!headers) return ROOT_CONTEXT;
  try {
    return sdk()?.propagation?.extract(ROOT_CONTEXT, headers, HEADERS) ?? ROOT_CONTEXT;
  } catch {
    // Ignore malformed trace context headers. Any producer can write them, and an error here would
    // stop the consumer from making progress on the partition.
    return ROOT_CONTEXT;
  }
}

function inject(context: Context): Record<string, string> {
  const headers: Record<string, string> = {};
  sdk()?.propagation?.inject(context, headers, {
    set: (_, name, value) => void (headers[name] = value),
  });
  return headers;
}

/**
 * Returns the message with the trace context headers from `carrier` added. A header that the
 * application has set itself is not overwritten. If `message.headers` has an invalid type, the
 * message is returned unchanged, so that the producer still rejects it.
 */
function withHeaders(message: Message, carrier: Record<string, string>): Message {
  const { key, value, partition, timestamp } = message;
  const headers = message.headers ?? {};
  if (typeof headers !== 'object' || Symbol.iterator in headers) return message;
  // Copy these fields explicitly, because they may be getters on a class, which object spread would
  // drop.
  const copy = { ...message, key, value, partition, timestamp };
  const merged = { ...headers };
  for (const [name, text] of Object.entries(carrier)) merged[name] ??= text;
  return { ...copy, headers: merged } as Message;
}

function linksTo(messages: readonly (Message | KafkaMessage)[]): Link[] {
  const links = new Map<string, Link>();
  for (const message of messages) {
    const context = spanIn(extract(message))?.spanContext();
    if (context !== undefined) links.set(context.spanId, { context });
    if (links.size === LINKS_MAX) break;
  }
  return [...links.values()];
}

/** The key is left out, because it is often personal data. */
function attributesOf({ value }: Message | KafkaMessage): Attributes {
  return {
    'messaging.kafka.message.tombstone': value === null ? true : undefined,
  };
}

function consumerAttributes({ partition }: Source, groupId: string | undefined): Attributes {
  return {
    'messaging.consumer.group.name': groupId,
    'messaging.destination.partition.id': String(partition),
  };
}

function countOf(messages: readonly unknown[]): Attributes {
  return { 'messaging.batch.message_count': messages.length };
}

/** Undefined unless `value` is a string or valid UTF-8. */
function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  if (!ArrayBuffer.isView(value)) return undefined;
  try {
    return utf8.decode(value as Uint8Array);
  } catch {
    return undefined;
  }
}
