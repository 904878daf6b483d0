/** The kafkajs-compatible producer. */
import { withTimeout } from '../../platform/timers.ts';
import type { ClientContext, ClientParts } from '../client-context.ts';
import { createParts } from '../client-context.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts';
import { clientEvents } from '../instrumentation-events.ts';
import { retry } from '../retry.ts';
import type { Abortable } from '../types/config.ts';
import type { Producer, ProducerConfig, ProducerEvents, Transaction } from '../types/producer.ts';
import { ValidatingSender } from './validating-sender.ts';
import { Backlog, budgetOf, heldBytesOf } from './backlog.ts';
import { bytesInside } from './encode-message.ts';
import { defaultPartitioner, type Partitioner } from './partitioners.ts';
import { type ProducerSettings, producerSettings } from './producer-settings.ts';
import { RecordSender } from './record-sender.ts';
import { cancelCall, scheduleCall } from './schedule-arguments.ts';
import type * as Schedule from './scheduled-records.ts';
import type { TopicConnections } from './topic-connections.ts';
import { Transactions } from './transaction/transactions.ts';
import { CONNECT } from '../options/client.ts';
import { CANCEL_SCHEDULED, PRODUCER, SCHEDULE } from '../options/producer.ts';
import { copyOfError } from './send-errors.ts';

const PRODUCER_EVENTS: ProducerEvents = clientEvents('producer');
/** The measured heap of a pending `schedule` or `cancelScheduled`, apart from its contents. */
const SCHEDULE_CALL_BYTES = 12 * 1024;

/**
 * As in kafkajs, the returned functions do not use `this`, so they can be passed around
 * individually. `connectionsFor` is set if typed topics share the producer.
 */
export function createProducer(
  context: ClientContext,
  config: ProducerConfig,
  connectionsFor?: (cluster: Cluster) => TopicConnections,
): Producer {
  const { checker } = context;
  checker.check(PRODUCER, config);
  const producer = new FlotillaProducer(context, config, connectionsFor);
  const { cluster, emitter, logger } = producer.parts;
  return {
    connect: (options) => {
      checker.check(CONNECT, options);
      return producer.connect(options);
    },
    disconnect: () => producer.disconnect(),
    send: (record) => producer.checked.send(record),
    sendBatch: (batch) => producer.checked.sendBatch(batch),
    schedule: async (record) => {
      checker.check(SCHEDULE, record);
      const call = scheduleCall(record, () => producer.newId());
      // Scheduling may change the generated ids.
      const result = () => ({ ids: call.messages.map(({ id }) => id) });
      await producer
        .scheduling(heldBytesOf(record.messages), (all, sending) => all.schedule(sending, call))
        .catch((error: Error) => {
          throw Object.assign(copyOfError(error), result());
        });
      return result();
    },
    cancelScheduled: async (request) => {
      checker.check(CANCEL_SCHEDULED, request);
      const call = cancelCall(request);
      return producer.scheduling(call.ids.join().length, (all, sending) =>
        all.cancel(sending, call),
      );
    },
    flush: () => producer.flush(),
    get ready() {
      return producer.sender.buffer.ready();
    },
    isIdempotent: () => producer.settings.isIdempotent,
    transaction: <Result>(work?: (transaction: Transaction) => Result | Promise<Result>) =>
      producer.transaction(work),
    on: (type, listener) => emitter.on(type, listener),
    events: PRODUCER_EVENTS,
    logger: () => logger,
    status: () => cluster.status(),
    [Symbol.asyncDispose]: () => producer.disconnect(),
  };
}

class FlotillaProducer {
  readonly settings: ProducerSettings;
  readonly parts: ClientParts<'producer', object>;
  readonly sender: RecordSender;
  readonly checked: ValidatingSender;
  private readonly hasDefaultPartitioner: boolean;
  private readonly connections: TopicConnections | undefined;
  private readonly transactions: Transactions | undefined;
  /** Calls of `schedule` and `cancelScheduled` that have not ended. */
  private readonly scheduled = new Set<Promise<unknown>>();
  private readonly backlog: Backlog;
  private disconnecting: Promise<void> | undefined;
  private state: 'connected' | 'disconnecting' | 'disconnected' = 'disconnected';

  constructor(
    context: ClientContext,
    config: ProducerConfig,
    connectionsFor?: (cluster: Cluster) => TopicConnections,
  ) {
    this.settings = producerSettings(config, context.retry);
    this.parts = createParts(context, {
      namespace: 'producer',
      config,
    });
    const { toBytes, random } = context.platform;
    const custom = config.createPartitioner?.();
    this.hasDefaultPartitioner = custom === undefined;
    const partitioner: Partitioner =
      custom === undefined
        ? defaultPartitioner(random)
        : ({ message, ...args }) => custom({ ...args, message: bytesInside(message, toBytes) });
    const { settings } = this;
    const { cluster } = this.parts;
    this.backlog = new Backlog(budgetOf(cluster.options.platform.clock, settings));
    const connections = (this.connections = connectionsFor?.(cluster));
    this.sender = new RecordSender(cluster, settings, partitioner, { connections });
    cluster.closeWith({
      stage: 'connections',
      stop: () => this.disconnect(),
      flush: () => this.flush(),
      abort: () => {
        this.failSends();
        void connections?.close();
      },
    });
    const sending = {
      sender: this.sender,
      settings,
      checker: context.checker,
      checkState: () => this.checkState(),
    };
    this.checked = new ValidatingSender(sending);
    const { transactionalId } = settings;
    if (transactionalId === undefined) return;
    const { members } = context;
    members.hasTransactions = true;
    this.transactions = new Transactions({ ...sending, cluster, transactionalId, members });
  }

  async connect(options: Abortable = {}): Promise<void> {
    if (this.disconnecting !== undefined) await this.disconnecting;
    await this.parts.cluster.connect(options);
    if (!this.parts.cluster.isOpen()) {
      throw new KafkaJSNonRetriableError('The producer was disconnected while it was connecting.');
    }
    this.sender.open();
    this.transactions?.open();
    this.state = 'connected';
    this.parts.emitter.emit(PRODUCER_EVENTS.CONNECT, null);
  }

  /** Waits up to one request timeout for records that are queued or in flight. */
  disconnect(): Promise<void> {
    this.disconnecting ??= this.end().finally(() => {
      this.disconnecting = undefined;
    });
    return this.disconnecting;
  }

  private async end(): Promise<void> {
    // If the producer is still connecting, disconnecting from the cluster aborts that attempt.
    if (this.state !== 'connected') return this.parts.cluster.disconnect();
    this.state = 'disconnecting';
    const { cluster, emitter } = this.parts;
    const { platform, requestTimeoutMs } = cluster.options;
    const scheduled = Promise.allSettled(this.scheduled);
    const drained = Promise.all([this.sender.flush(), this.transactions?.finish(), scheduled]);
    await withTimeout(platform.clock, requestTimeoutMs, drained, () => undefined);
    this.failSends();
    await Promise.all([cluster.disconnect(), this.connections?.close()]);
    this.state = 'disconnected';
    emitter.emit(PRODUCER_EVENTS.DISCONNECT, null);
  }

  private failSends(): void {
    const error = new KafkaJSNonRetriableError('The producer was disconnected in the meantime.');
    this.sender.close(error);
    this.transactions?.close(error);
  }

  async transaction<Result>(
    work?: (transaction: Transaction) => Result | Promise<Result>,
  ): Promise<Transaction | Result> {
    if (this.transactions === undefined) {
      throw new KafkaJSNonRetriableError(
        'Must provide transactional id for transactional producer; set transactionalId.',
      );
    }
    this.checkState();
    return work ? this.transactions.run(work) : this.transactions.begin();
  }

  async flush(): Promise<void> {
    const scheduled = Promise.allSettled(this.scheduled);
    await Promise.all([this.sender.flush(), this.transactions?.flush(), scheduled]);
  }

  /**
   * Runs `call` with the module that schedules records for later delivery. The module is imported
   * on first use.
   */
  async scheduling<Result>(
    contentBytes: number,
    call: (all: typeof Schedule, sending: Schedule.Sending) => Promise<Result>,
  ): Promise<Result> {
    this.checkState();
    const {
      parts: { cluster },
      sender,
    } = this;
    const bytes = contentBytes + SCHEDULE_CALL_BYTES;
    this.backlog.add(bytes);
    const ended = new AbortController();
    const sending = {
      cluster,
      sender,
      retry,
      startedMs: cluster.options.platform.clock.monotonic(),
      signal: ended.signal,
      hasDefaultPartitioner: this.hasDefaultPartitioner,
      newId: () => this.newId(),
    };
    const work = import('./scheduled-records.ts').then((all) => call(all, sending));
    const result = sender.inTime(sending, work);
    result.then(
      () => this.backlog.remove(bytes, true),
      (error: unknown) => {
        this.backlog.remove(bytes, false);
        ended.abort(error);
      },
    );
    this.scheduled.add(result);
    return result.finally(() => this.scheduled.delete(result));
  }

  newId(): string {
    const bytes = this.parts.cluster.options.platform.random.bytes(16);
    return bytes.toHex();
  }

  private checkState(): void {
    if (this.state === 'connected') return;
    // The second is retriable, so that a handler that sends too early does not stop its consumer.
    throw this.state === 'disconnecting'
      ? new KafkaJSNonRetriableError(
          'The producer is disconnecting and does not accept new messages.',
        )
      : new KafkaJSError('The producer is disconnected; call connect() first.');
  }
}
