/**
 * Records in, batches out, through the lanes of the client's producer: they bring each record into the log once, and in the
 * order of its partition. This chooses the partition of each line, bounds what is in memory, and reports on the batches.
 */
import type { Acks } from '../../broker/api.ts';
import type { CompressionTypes } from '../../client/constants.ts';
import { protocolError } from '../../client/error-mapping.ts';
import {
  FlotillaOutcomeUnknown,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
} from '../../client/errors.ts';
import type { OutboxBatch, SendOptions } from '../../client/producer/outbox-batch.ts';
import type {
  PartitionQueueObserver,
  SettledBatch,
} from '../../client/producer/partition-queue.ts';
import type { KafkaConfig } from '../../client/types/config.ts';
import { type NewRecord, recordBytesMax } from '../../record/batch-builder.ts';
import { COMPRESSION_NAMES, type CompressionName } from '../../record/compression.ts';
import { CliError } from '../cli-error.ts';
import { type Compress, decompressed } from '../compression.ts';
import { countOf } from '../output/show.ts';
import { splitStep } from '../split-step.ts';
import { LineGroup } from './line-group.ts';
import { openAccumulator, type OpenAccumulator } from './open-accumulator.ts';
import { PartitionChooser } from './partition-chooser.ts';
import type { ProduceReport } from './produce-report.ts';
import type { TraceReport } from './trace-report.ts';

export interface LineProducerOptions {
  readonly kafka: KafkaConfig;
  readonly topic: string;
  readonly partitionCount: number;
  readonly partition?: number;
  readonly acks: Acks;
  readonly batchBytesMax: number;
  /** The most that the topic takes, compressed or not. */
  readonly messageBytesMax: number;
  readonly lingerMs: number;
  readonly waitingBytesMax: number;
  readonly compression: CompressionName;
  /** Undefined without compression. */
  readonly compress: Compress | undefined;
  /** Where keyless records begin: random, so that many short runs spread over the partitions. */
  readonly firstPartition: number;
  readonly report: ProduceReport;
  /** Wants to know where the time went. */
  readonly traces: TraceReport | undefined;
}

/** How long the leader may take for a batch. */
const REQUEST_MS_MAX = 30_000;
/** One is written while the next one is on its way. With more, they would leave before they are full. */
const IN_FLIGHT_MAX = 2;
/** People wait for a command, so it looks for the next leader sooner than a program does. */
const RETRY = { initialRetryTime: 100, maxRetryTime: 1000 };
const SEE_BROKERS = 'see which brokers are running: npx flotilla cluster health';

export class LineProducer implements PartitionQueueObserver {
  private readonly options: LineProducerOptions;
  private readonly chooser: PartitionChooser;
  private readonly sendOptions: SendOptions;
  private open: OpenAccumulator | undefined;
  /** By partition: what was appended since the last `send`. */
  private readonly groups = new Map<number, LineGroup>();
  /** The group of the last record: the next one usually belongs there, too. */
  private last: LineGroup | undefined;
  /** Where records without a key go at the moment, and how much of a batch they have filled there. */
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

  /** Call this first. */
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
    // On a slow line, what was read waits for minutes.
    const hooks = { compress, decompress: decompressed, observer: this, hasPatientQueue: true };
    this.open = await openAccumulator(kafka, config, hooks, signal).catch((error: Error) => {
      throw notConnected(causeOf(error));
    });
    return this;
  }

  /** `partition`: the one that the record itself names. The caller has made sure that the record fits in a batch. */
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

  /** Sends what was appended. Resolves when there is room for more; rejects once a batch could not be delivered. */
  async ready(): Promise<void> {
    this.send();
    await this.until(() => this.waitingBytes <= this.options.waitingBytesMax);
  }

  /** Resolves when everything is settled. */
  async flush(): Promise<void> {
    this.send();
    this.open?.accumulator.flush();
    await this.until(() => this.waitingBytes === 0);
  }

  /** Gives up what is not settled. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.open?.close();
  }

  left(partition: number, { recordsCount }: OutboxBatch): void {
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

  /** A broker refuses a batch for what is in it, and takes the next one. After anything else the run is over. */
  private notWritten(partition: number, batch: OutboxBatch, error: Error): void {
    if (this.failure !== undefined) return;
    const { topic, report } = this.options;
    const { recordsCount: recordCount, isInDoubt } = batch;
    const [firstLine, lastLine] = linesOf(batch);
    if (error instanceof KafkaJSProtocolError && !isInDoubt) {
      return report.refused({ firstLine, lastLine, recordCount, reason: error.message });
    }
    const { message } = causeOf(error);
    const outcome = isInDoubt ? 'they may or may not have been written' : 'they were not written';
    const { sentence, next } = splitStep(message);
    const failure = new CliError(
      `${countOf(recordCount, 'record')} for ${topic}/${partition} (lines ${firstLine} to ${lastLine}) could not be delivered; ${outcome} (${sentence.replace(/\.$/, '')})`,
      next ?? SEE_BROKERS,
    );
    failure.cause = error;
    this.failure = { error: failure };
    // What comes behind it in its partition must not take its place.
    this.open?.accumulator.to(topic, partition).close(failure);
    this.wakeAll();
  }

  /** The batch of this partition takes no more. */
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
    const { messageBytesMax, compress } = this.options;
    const packed = await compress!(plain);
    if (packed.length <= messageBytesMax) return packed;
    throw protocolError(
      'MESSAGE_TOO_LARGE',
      `MESSAGE_TOO_LARGE: it has ${packed.length} bytes after compression; the limit of this topic is ${messageBytesMax}.`,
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

/** Whether a batch that is sent again is written once. Nobody hears of a gap in the sequence with acks 0. */
function hasSequence(acks: Acks): boolean {
  return acks !== 0;
}

/** These lanes have lines only. */
function linesOf({ parts }: OutboxBatch): readonly [first: number, last: number] {
  const lines = parts.flatMap((part) =>
    part.owner instanceof LineGroup ? part.owner.linesOf(part) : [],
  );
  return [lines[0]!, lines.at(-1)!];
}

function notConnected(cause: Error): CliError {
  const { sentence, next = SEE_BROKERS } = splitStep(cause.message);
  const error = new CliError(sentence, next);
  error.cause = cause;
  return error;
}

/** Without what the client says about its retries. */
function causeOf(error: Error): Error {
  const isWrapped =
    error instanceof KafkaJSNumberOfRetriesExceeded || error instanceof FlotillaOutcomeUnknown;
  return isWrapped && error.cause instanceof Error ? causeOf(error.cause) : error;
}
