/**
 * Adds OpenTelemetry spans to producers and consumers by wrapping their public methods. Because the
 * wrappers are separate from the clients, browser builds contain no tracing code.
 *
 * The application can register an OpenTelemetry SDK at any time, so every call checks whether one
 * is registered.
 */
import type { RunConfig } from '../consumer/each-batch-invoker.ts';
import type { Consumer, ConsumerRunConfig } from '../types/consumer.ts';
import type { Producer, Transaction } from '../types/producer.ts';
import type { ShareConsumer, SharedMessage } from '../types/share.ts';
import { isTracing, type Spans } from './spans.ts';

type Sender = Pick<Producer, 'send' | 'sendBatch'>;
type Work = (transaction: Transaction) => unknown;

export function traceProducer(producer: Producer, spans: Spans): Producer {
  const begin = producer.transaction.bind(producer);
  // `transaction` either passes the transaction to a callback or returns it. Add tracing to the
  // transaction in both cases.
  producer.transaction = ((work?: Work) =>
    work
      ? begin((transaction) => work(traceTransaction(transaction, spans)))
      : begin().then((transaction) =>
          traceTransaction(transaction, spans),
        )) as Producer['transaction'];
  const schedule = producer.schedule.bind(producer);
  producer.schedule = async (record) => {
    if (!isTracing() || !hasMessages(record)) return schedule(record);
    let ids: string[] = [];
    await spans.send([record], async ([traced]) => {
      ({ ids } = await schedule(copyOf<typeof record>(record, traced)));
      return [];
    });
    return { ids };
  };
  return traceSender(producer, spans);
}

/**
 * Adds tracing to a transaction's sends. The application does not have to await a send, because
 * `commit` reports any failure. So a traced send's promise gets an empty `catch`, which prevents an
 * unhandled rejection.
 */
function traceTransaction(transaction: Transaction, spans: Spans): Transaction {
  const { send, sendBatch } = traceSender(transaction, spans);
  transaction.send = (record) => (isTracing() ? markHandled(send(record)) : send(record));
  transaction.sendBatch = (batch) =>
    isTracing() ? markHandled(sendBatch(batch)) : sendBatch(batch);
  return transaction;
}

function markHandled<Result>(promise: Promise<Result>): Promise<Result> {
  promise.catch(() => undefined);
  return promise;
}

export function traceSender<Traced extends Sender>(sender: Traced, spans: Spans): Traced {
  const { send, sendBatch } = sender;
  sender.send = (record) =>
    isTracing() && hasMessages(record)
      ? spans.send([record], ([traced]) => send(copyOf(record, traced)))
      : send(record);
  sender.sendBatch = (batch) =>
    isTracing() && Array.isArray(batch?.topicMessages) && batch.topicMessages.every(hasMessages)
      ? spans.send(batch.topicMessages, (topicMessages) =>
          sendBatch(copyOf(batch, { topicMessages })),
        )
      : sendBatch(batch);
  return sender;
}

/**
 * Copies an options object and applies `changes`. The object might be a class instance with
 * getters, which a spread does not copy, so the proxy reads missing properties from the original.
 */
function copyOf<Options extends object>(options: Options, changes?: Partial<Options>): Options {
  return new Proxy(
    { ...options, ...changes },
    { get: (copy, name) => Reflect.get(Object.hasOwn(copy, name) ? copy : options, name) },
  );
}

/**
 * True if `record.messages` is an array with no missing elements. Calls that fail this check are
 * not traced, so that the producer can reject them with its own validation error.
 */
function hasMessages(record: { readonly messages?: unknown } | undefined): boolean {
  return Array.isArray(record?.messages) && !record.messages.some((message) => !message);
}

export function traceConsumer(consumer: Consumer, spans: Spans, groupId?: string): Consumer {
  const run = consumer.run.bind(consumer);
  consumer.run = (config) =>
    run(config && (traceHandlers(config, spans, groupId) as ConsumerRunConfig));
  return consumer;
}

export function traceHandlers(
  config: RunConfig,
  spans: Spans,
  groupId: string | undefined,
): RunConfig {
  const { eachMessage, eachBatch } = config;
  const traced = copyOf(config);
  if (typeof eachMessage === 'function') {
    const handle = eachMessage.bind(config);
    traced.eachMessage = (payload, ...rest) =>
      isTracing()
        ? spans.process(payload, payload.message, groupId, () => handle(payload, ...rest))
        : handle(payload, ...rest);
  }
  if (typeof eachBatch === 'function') {
    const handle = eachBatch.bind(config);
    traced.eachBatch = (payload, ...rest) =>
      isTracing()
        ? spans.processBatch(payload.batch, groupId, () => handle(payload, ...rest))
        : handle(payload, ...rest);
  }
  return traced;
}

export function traceQueue(worker: ShareConsumer, spans: Spans, groupId: string): ShareConsumer {
  const run = worker.run.bind(worker);
  const failures = new WeakMap<SharedMessage, Error>();
  worker.on('failed', ({ payload }) => void failures.set(payload.message, payload.error));

  /**
   * A span shows the outcome of the attempt, which can fail although the handler returns, or ends
   * although the handler hangs. The worker itself sees only the result of the handler.
   */
  const handle = (job: SharedMessage, handler: (job: SharedMessage) => unknown): unknown => {
    let handled: Promise<unknown> | undefined;
    const attempt = async (): Promise<void> => {
      const { signal } = job;
      const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
      handled = (async () => handler(job))();
      await Promise.race([handled, aborted]);
      signal.throwIfAborted();
      if (failures.has(job)) throw failures.get(job)!;
    };
    void markHandled(spans.process(job, job, groupId, attempt));
    return handled;
  };

  // The worker rejects options in `rest`.
  worker.run = (handler, ...rest) => {
    if (typeof handler !== 'function') return run(handler);
    return run((job) => (isTracing() ? handle(job, handler) : handler(job)), ...rest);
  };
  return worker;
}
