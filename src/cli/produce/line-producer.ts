/**
 * Produces input lines as records. It sends them through the per-partition queues of the client's
 * producer, which write each record once and keep the order within a partition. This class chooses
 * each line's partition, bounds memory use, and reports the outcome of each batch.
 */
import type { Acks } from '../../api/broker-api.ts';
import { countOf } from '../../base/format-units.ts';
import type { CompressionTypes } from '../../client/kafkajs-enums.ts';
import { protocolError } from '../../client/error-mapping.ts';
import {
  FlotillaOutcomeUnknown,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
} from '../../client/errors.ts';
import type { ProducerBatch, SendOptions } from '../../client/producer/producer-batch.ts';
import type {
  PartitionQueueObserver,
  SettledBatch,
} from '../../client/producer/partition-queue.ts';
import type { KafkaConfig } from '../../client/types/config.ts';
import { type NewRecord, recordBytesMax } from '../../record/batch-builder.ts';
import { COMPRESSION_NAMES, type CompressionName } from '../../record/compression.ts';
import { CliError } from '../cli-error.ts';
import { type Compress, decompressed } from '../batch-compression.ts';
import { LineGroup } from './unacknowledged-line-tracker.ts';
import { PartitionChooser } from './partition-chooser.ts';
import type { ProduceReport } from './produce-report.ts';
import type { TraceReport } from './trace-report.ts';
import { contextOf, createParts } from '../../client/client-context.ts';
import { nodePlatform } from '../../client/node/node-platform.ts';
import {
  RecordAccumulator,
  type RecordAccumulatorOptions,
} from '../../client/producer/record-accumulator.ts';
import { producerSettings } from '../../client/producer/producer-settings.ts';
import type { ProducerConfig } from '../../client/types/producer.ts';
import { problemOf } from '../../model/problem.ts';

export interface LineProducerOptions {
  readonly kafka: KafkaConfig;
  readonly topic: string;
  readonly partitionCount: number;
  readonly partition?: number;
  readonly acks: Acks;
  readonly batchBytesMax: number;
  /** The topic's maximum batch size, which applies after any compression. */
  readonly messageBytesMax: number;
  readonly lingerMs: number;
  readonly waitingBytesMax: number;
  readonly compression: CompressionName;
  /** Compresses a batch. Undefined if compression is off. */
  readonly compress: Compress | undefined;
  /**
   * The first partition for records without a key. It is random, so that many short runs spread
   * over all partitions.
   */
  readonly firstPartition: number;
  readonly report: ProduceReport;
  /** Collects the batch timings for `--trace`. */
  readonly traces: TraceReport | undefined;
}

/** The timeout of a produce request. */
const REQUEST_MS_MAX = 30_000;
/**
 * Two batches in flight are enough: the broker writes one while the next is in transit. With more,
 * batches would be sent before they are full.
 */
const IN_FLIGHT_MAX = 2;
/** A user is waiting, so the command retries sooner than the library's default. */
const RETRY = { initialRetryTime: 100, maxRetryTime: 1000 };
const SEE_BROKERS = 'see which brokers are running: npx flotilla cluster health';

export class LineProducer implements PartitionQueueObserver {
  private readonly options: LineProducerOptions;
  readonly chooser: PartitionChooser;
  private readonly sendOptions: SendOptions;
  private open: OpenAccumulator | undefined;
  /** The records appended since the last `send`, by partition. */
  private readonly groups = new Map<number, LineGroup>();
  /**
   * The entry of `groups` to which the previous record was added. It is cached because the next
   * record usually goes to the same partition.
   */
  private last: LineGroup | undefined;
  /**
   * The partition that currently receives records without a key, and the number of bytes that those
   * records have added to its batch.
   */
  private filling = -1;
  private filledBytes = 0;
  private waitingBytes = 0;
  private failure: { readonly error: unknown } | undefined;
  private isClosed = false;
  private wake: (() => void)[] = [];

  constructor(options: LineProducerOptions) {
    this.options = options;
    const { partitionCount, firstPartition: first, partition: fixed, acks, compression } = options;
    this.chooser = new PartitionChooser(partitionCount, {
      first,
      ...(fixed === undefined ? {} : { fixed }),
    });
    this.sendOptions = {
      acks,
      timeoutMs: REQUEST_MS_MAX,
      compression: COMPRESSION_NAMES.indexOf(compression) as CompressionTypes,
      isIdempotent: hasSequence(acks),
      isTraced: options.traces !== undefined,
    };
  }

  /** Must be called before any other method. */
  async connect(signal: AbortSignal): Promise<this> {
    const { kafka, acks, batchBytesMax: batchBytes, lingerMs } = this.options;
    const config = {
      idempotent: hasSequence(acks),
      retry: RETRY,
      maxInFlightRequests: IN_FLIGHT_MAX,
      batchBytes,
      lingerMs,
    };
    const compress = (_: CompressionTypes, batch: Uint8Array) => this.compress(batch);
    // Turn off the queue timeout, because on a slow network records may wait in the queue for
    // minutes.
    const hooks = { compress, decompress: decompressed, observer: this, hasNoQueueTimeout: true };
    this.open = await openAccumulator(kafka, config, hooks, signal).catch((error: Error) => {
      throw notConnected(causeOf(error));
    });
    return this;
  }

  /**
   * Adds a record to the pending records of its partition. Pass `partition` only if the input line
   * specified one. The caller must already have checked that the record fits in a batch.
   */
  append(record: NewRecord, line: number, partition?: number): void {
    const chosen = this.chooser.choose(record.key, partition);
    const bytes = recordBytesMax(record);
    const group = chosen === this.last?.partition ? this.last : this.group(chosen);
    group.add(record, line, bytes);
    if (record.key !== null) return;
    this.filling = chosen;
    this.filledBytes += bytes;
    if (this.filledBytes >= this.options.batchBytesMax) this.fillNext(chosen);
  }

  /**
   * Sends the appended records. Resolves when there is capacity for more, and rejects once a batch
   * could not be delivered.
   */
  async ready(): Promise<void> {
    this.send();
    await this.until(() => this.waitingBytes <= this.options.waitingBytesMax);
  }

  /** Resolves when every batch has completed. */
  async flush(): Promise<void> {
    this.send();
    this.open?.accumulator.flush();
    await this.until(() => this.waitingBytes === 0);
  }

  /** Abandons the batches that have not completed. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.open?.close();
  }

  left(partition: number, { recordsCount }: ProducerBatch): void {
    this.options.report.sending(recordsCount);
    this.fillNext(partition);
  }

  failed(error: Error): void {
    this.options.report.hindered(causeOf(error));
  }

  settled({ partition, batch, outcome, tookMs }: SettledBatch): void {
    if (this.isClosed) return;
    const { report, acks, topic, traces } = this.options;
    if (outcome.kind === 'failed') return this.notWritten(partition, batch, outcome.error);
    if (acks === 0) return report.unconfirmed(batch.recordsCount);
    const { receipt } = outcome;
    report.acknowledged(partition, batch.recordsCount, receipt);
    if (receipt?.trace === undefined) return;
    const { baseOffset, lastOffset, trace } = receipt;
    const offsets = baseOffset === lastOffset ? 'offset' : `offsets ${baseOffset} to`;
    const name = `${topic}/${partition}, ${offsets} ${lastOffset}`;
    traces?.add({ name, trace, clientMs: tookMs });
  }

  /**
   * Handles a batch that failed. If the broker rejected the batch because of its contents, the
   * command reports that and continues with the next batch. Any other failure stops the command.
   */
  private notWritten(partition: number, batch: ProducerBatch, error: Error): void {
    if (this.failure !== undefined) return;
    const { topic, report } = this.options;
    const { recordsCount: recordCount, hasUnknownOutcome } = batch;
    const [firstLine, lastLine] = linesOf(batch);
    if (error instanceof KafkaJSProtocolError && !hasUnknownOutcome) {
      return report.refused({ firstLine, lastLine, recordCount, reason: error.message });
    }
    const outcome = hasUnknownOutcome
      ? 'they may or may not have been written'
      : 'they were not written';
    const { text, next } = problemOf(causeOf(error));
    const failure = new CliError(
      `${countOf(recordCount, 'record')} for ${topic}/${partition} (lines ${firstLine} to ${lastLine}) could not be delivered; ${outcome} (${text.replace(/\.$/, '')})`,
      next ?? SEE_BROKERS,
    );
    failure.cause = error;
    this.failure = { error: failure };
    // Close the partition's queue, so that later batches are not written after the one that failed.
    this.open?.accumulator.to(topic, partition).close(failure);
    this.wakeAll();
  }

  /**
   * Called when this partition's batch is closed. From then on, records without a key go to the
   * next partition.
   */
  private fillNext(partition: number): void {
    if (partition !== this.filling) return;
    this.chooser.batchClosed(partition);
    this.filledBytes = 0;
  }

  private group(partition: number): LineGroup {
    const known = this.groups.get(partition);
    this.last = known ?? new LineGroup(partition, (bytes) => this.release(bytes));
    if (known === undefined) this.groups.set(partition, this.last);
    return this.last;
  }

  private send(): void {
    const { topic } = this.options;
    for (const [partition, group] of this.groups) {
      if (this.failure !== undefined) break;
      this.waitingBytes += group.bytes;
      this.open!.accumulator.to(topic, partition).add(group.records, this.sendOptions, group);
      group.records.length = 0;
    }
    this.groups.clear();
    this.last = undefined;
  }

  private async compress(plain: Uint8Array): Promise<Uint8Array> {
    const { messageBytesMax, compress, report } = this.options;
    const packed = await compress!(plain);
    if (packed.length <= messageBytesMax) return packed;
    report.adviseLargerLimit(packed.length);
    throw protocolError(
      'MESSAGE_TOO_LARGE',
      `MESSAGE_TOO_LARGE: it has ${packed.length} bytes after compression; max.message.bytes of the topic is ${messageBytesMax}.`,
    );
  }

  private release(bytes: number): void {
    this.waitingBytes -= bytes;
    this.wakeAll();
  }

  private async until(isReached: () => boolean): Promise<void> {
    while (!isReached()) await new Promise<void>((resolve) => this.wake.push(resolve));
    if (this.failure !== undefined) throw this.failure.error;
  }

  private wakeAll(): void {
    for (const resolve of this.wake.splice(0)) resolve();
  }
}

/**
 * Whether to send idempotent batches, which carry sequence numbers. With acks=0, idempotence is
 * off: the producer gets no responses, so it would never see an out-of-order sequence error.
 */
function hasSequence(acks: Acks): boolean {
  return acks !== 0;
}

/**
 * Returns the first and last input line numbers of a batch. The `instanceof` check always passes,
 * because this command adds all records through a LineGroup.
 */
function linesOf({ parts }: ProducerBatch): readonly [first: number, last: number] {
  const lines = parts.flatMap((part) =>
    part.owner instanceof LineGroup ? part.owner.linesOf(part) : [],
  );
  return [lines[0]!, lines.at(-1)!];
}

function notConnected(cause: Error): CliError {
  const { text, next = SEE_BROKERS } = problemOf(cause);
  const error = new CliError(text, next);
  error.cause = cause;
  return error;
}

/** Unwraps the client's retry errors to get the underlying cause. */
function causeOf(error: Error): Error {
  const isWrapped =
    error instanceof KafkaJSNumberOfRetriesExceeded || error instanceof FlotillaOutcomeUnknown;
  return isWrapped && error.cause instanceof Error ? causeOf(error.cause) : error;
}

// Gives `flotilla produce` direct access to the producer's record accumulator, which takes raw
// records and reports the outcome of each batch. The command avoids the public `send`, which costs
// more per record and cannot map a result back to its input lines.

interface OpenAccumulator {
  readonly accumulator: RecordAccumulator;
  /** Fails all records that have not been written yet. */
  readonly close: () => Promise<void>;
}

type Hooks = Pick<
  RecordAccumulatorOptions,
  'compress' | 'decompress' | 'observer' | 'hasNoQueueTimeout'
>;

/** Rejects if no broker responds, or if the signal aborts first. */
async function openAccumulator(
  kafka: KafkaConfig,
  config: ProducerConfig,
  hooks: Hooks,
  signal: AbortSignal,
): Promise<OpenAccumulator> {
  const context = contextOf(kafka, nodePlatform);
  const { cluster } = createParts(context, { namespace: 'producer', config });
  // Retry batches without a limit on attempts, until their delivery timeout. Connecting and logging
  // in still use the configured retry limit, because the command would otherwise hang.
  const retry = { ...config.retry, retries: Number.MAX_SAFE_INTEGER };
  const settings = producerSettings({ ...config, retry }, context.retry);
  // The topic's metadata needs no refresh, because the topic already existed when the command
  // started.
  const refreshTopic = async (): Promise<void> => undefined;
  const accumulator = new RecordAccumulator({ ...settings, ...hooks, cluster, refreshTopic });
  await cluster.connect({ signal });
  return {
    accumulator,
    close: async () => {
      accumulator.close(new Error('The command has ended.'));
      await cluster.disconnect();
    },
  };
}
