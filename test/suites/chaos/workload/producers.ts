/**
 * Idempotent producers that use the Flotilla client or kafkajs. Each send writes to one partition.
 * A failed send is recorded as rejected only if the client's documentation guarantees that nothing
 * was written. Otherwise its outcome is recorded as unknown.
 */
import { Kafka as KafkaJS, logLevel as kafkaLogLevel, Partitioners } from 'kafkajs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from '../../../../src/client/index.ts';
import { showTopicPartition, type TopicPartition } from '../../../../src/model/topic-partition.ts';
import { insist, showError, type Client, type WorkloadContext } from './client.ts';
import { messagesOf } from './records.ts';

const RECORDS_MAX = 8;
const IN_FLIGHT_MAX = 5;
const PAUSE_MS = 40;
const DELIVERY_MS_MAX = 20_000;
/**
 * The errors which guarantee that nothing was written. See "When a send fails" in
 * docs/reference/client.md.
 */
const REFUSED: ReadonlySet<string> = new Set(['FlotillaBufferFull', 'KafkaJSNonRetriableError']);

/** Sends one producer's records to one log, and records the outcomes. */
class LogWriter {
  private readonly around: WorkloadContext;
  private readonly process: string;
  private readonly log: string;
  private calls = 0;

  constructor(around: WorkloadContext, process: string, log: string) {
    this.around = around;
    this.process = process;
    this.log = log;
  }

  /** Returns whether the send succeeded. */
  async send(call: (first: number, count: number) => Promise<string | undefined>, isOurs: boolean) {
    const { history, ids } = this.around;
    this.calls += 1;
    const count = 1 + (this.calls % RECORDS_MAX);
    const first = ids.take(count);
    const records = { process: this.process, log: this.log, first, count };
    history.record({ kind: 'sent', ...records });
    try {
      const offset = await call(first, count);
      const at = offset === undefined ? {} : { offset: Number(offset) };
      history.record({ kind: 'acknowledged', ...records, ...at });
      return true;
    } catch (error) {
      const kind = isOurs && isRefusal(error) ? 'refused' : 'unknown';
      history.record({ kind, ...records, error: showError(error) });
      return false;
    }
  }
}

function isRefusal(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const isAnswer = error.name === 'KafkaJSProtocolError' && 'retriable' in error;
  return REFUSED.has(error.name) || (isAnswer && error.retriable === false);
}

/** The Flotilla producer, with several calls in flight per partition. */
export class OurProducer implements Client {
  private readonly producer;
  private readonly running: Promise<unknown>;
  private isStopping = false;

  constructor(around: WorkloadContext, name: string, logs: readonly TopicPartition[]) {
    const kafka = new Kafka({
      brokers: [...around.urls],
      clientId: name,
      logLevel: logLevel.NOTHING,
    });
    this.producer = kafka.producer({ deliveryTimeoutMs: DELIVERY_MS_MAX });
    this.running = this.run(around, name, logs);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
    await this.producer.disconnect();
  }

  private async run(
    around: WorkloadContext,
    name: string,
    logs: readonly TopicPartition[],
  ): Promise<void> {
    await insist(
      () => this.isStopping,
      () => this.producer.connect(),
    );
    const writers = logs.map((log) =>
      this.keepSending(new LogWriter(around, name, showTopicPartition(log)), log),
    );
    await Promise.all(writers);
  }

  private async keepSending(
    writer: LogWriter,
    { topic, partition }: TopicPartition,
  ): Promise<void> {
    const inFlight = new Set<Promise<unknown>>();
    while (!this.isStopping) {
      while (inFlight.size >= IN_FLIGHT_MAX) await Promise.race(inFlight);
      const sending = writer.send(async (first, count) => {
        const messages = messagesOf(first, count, partition);
        const [receipt] = await this.producer.send({ topic, messages });
        return receipt?.baseOffset;
      }, true);
      inFlight.add(sending);
      void sending.then(() => inFlight.delete(sending));
      await sleep(PAUSE_MS);
    }
    await Promise.all(inFlight);
  }
}

/**
 * A kafkajs producer that sends one request at a time.
 *
 * After a failed send, a new producer is created. kafkajs advances its sequence number only when a
 * batch is acknowledged. The old producer would reuse the number for its next batch, and the broker
 * would mistake that batch for a retry.
 */
export class KafkaJSProducer implements Client {
  private readonly running: Promise<void>;
  private isStopping = false;

  constructor(around: WorkloadContext, name: string, log: TopicPartition) {
    const kafka = new KafkaJS({
      brokers: [...around.kafkaAddresses],
      clientId: name,
      logLevel: kafkaLogLevel.NOTHING,
      requestTimeout: 10_000,
    });
    this.running = this.run(kafka, { around, name, log });
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
  }

  private async run(
    kafka: KafkaJS,
    place: { around: WorkloadContext; name: string; log: TopicPartition },
  ): Promise<void> {
    const { around, name, log } = place;
    const { topic, partition } = log;
    const createPartitioner = Partitioners.DefaultPartitioner;
    for (let incarnation = 1; !this.isStopping; incarnation += 1) {
      const producer = kafka.producer({ createPartitioner, idempotent: true });
      await insist(
        () => this.isStopping,
        () => producer.connect(),
      );
      const writer = new LogWriter(around, `${name}.${incarnation}`, showTopicPartition(log));
      let isFine = true;
      while (isFine && !this.isStopping) {
        isFine = await writer.send(async (first, count) => {
          const messages = messagesOf(first, count, partition);
          const receipts = await producer.send({ topic, messages, timeout: 5000 });
          // If the partition moves during a send, kafkajs can drop the batch and still resolve,
          // with an empty result. Treat that as a failed send.
          if (receipts.length === 0) throw new Error('kafkajs returned no partition');
          return receipts[0]?.baseOffset;
        }, false);
        await sleep(PAUSE_MS);
      }
      await producer.disconnect().catch(() => undefined);
    }
  }
}
