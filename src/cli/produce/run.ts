/** `flotilla produce`: a record for each line of standard input. */
import { type WriteRules, writeRulesIn } from '../../model/write-rules.ts';
import type { Acks, BrokerApi } from '../../api/broker-api.ts';
import { showBytes } from '../../base/format-units.ts';
import type { KafkaConfig } from '../../client/types/config.ts';
import { BrokerError } from '../../model/errors.ts';
import type { CompressionName } from '../../record/compression.ts';
import { CliError } from '../cli-error.ts';
import { ClusterClient } from '../connect/cluster-client.ts';
import { compressorOf } from '../batch-compression.ts';
import { unlessInterrupted } from '../shutdown-signals.ts';
import { installNatives } from '../../nodejs/natives.ts';
import { printNotice, printLines } from '../output/stdout.ts';
import { findTopic } from '../find-topic.ts';
import type { Encoding } from './stdin-encoding.ts';
import { checkImport } from './check-import.ts';
import { LineProducer } from './line-producer.ts';
import { ProduceReport } from './produce-report.ts';
import {
  type InputFormat,
  lineBytesMaxOf,
  readInput,
  type ReadInputOptions,
} from './read-input.ts';
import { StallDetector } from './stall-detector.ts';
import { TraceReport } from './trace-report.ts';
import type { RecordHeader } from '../../record/iterate-records.ts';
import { keylessPartition, leaderlessIn } from '../../record/keyless-partition.ts';
import { sleep } from '../../platform/timers.ts';
import { systemClock } from '../../client/system-clock.ts';
import { awaitMetadata } from '../connect/await-metadata.ts';

export interface ProduceOptions {
  readonly partition?: number;
  /** Ignore the partitions that JSON lines name. */
  readonly repartition?: boolean;
  readonly key?: string;
  readonly keySeparator?: string;
  readonly header?: readonly RecordHeader[];
  readonly acks: Acks;
  readonly batchBytes: number;
  readonly lingerMs: number;
  readonly stopOnError?: boolean;
  readonly compression?: CompressionName;
  /** The format of the input. The default is `text`. */
  readonly format?: InputFormat;
  readonly encoding?: Encoding;
  /** Print a timing breakdown of the batches. */
  readonly trace?: boolean;
}

const WAITING_BYTES_MAX = 16 << 20;
const PROGRESS_MS = 500;
const LEADER_CHECK_MS = 1000;
/** As long as a record would wait for its delivery. */
const GIVE_UP_MS = 120_000;

export interface ProduceRun {
  readonly client: ClusterClient;
  /**
   * Returns the configuration for the producer that sends the records. It names the same brokers as
   * `client`.
   */
  readonly kafka: () => Promise<KafkaConfig>;
  readonly topic: string;
  readonly options: ProduceOptions;
  readonly input: AsyncIterable<Uint8Array>;
  /** If the input is a file, reads it without consuming `input`. */
  readonly previewFile?: (() => AsyncIterable<Uint8Array>) | undefined;
  readonly interrupted: AbortSignal;
}

/** Returns the exit code. If the run fails, prints the summary line and then throws. */
export async function runProduce(run: ProduceRun): Promise<number> {
  const { topic, options, interrupted } = run;
  installNatives();
  const { format = 'text', partition } = options;
  const key = options.key === undefined ? null : new TextEncoder().encode(options.key);
  const separator = options.keySeparator ? Buffer.from(options.keySeparator) : undefined;
  const hasKeys = key !== null || separator !== undefined;
  if (format === 'json' && hasKeys) {
    throw new CliError(
      `${key === null ? '-K' : '-k'} and --json cannot be combined: each JSON line has its own key.`,
    );
  }
  if (options.trace === true && options.acks === 0) {
    throw new CliError(
      '--trace and --acks 0 cannot be combined: the broker sends no response.',
      'omit --acks 0.',
    );
  }
  const compress = await compressorOf(options.compression ?? 'none');
  const { partitionCount, leaderless, messageBytesMax, rules } = await unlessInterrupted(
    readLimits(run, partition),
    interrupted,
  );
  if (rules.needsKeys && format === 'text' && !hasKeys) {
    throw new CliError(
      `Topic "${topic}" is compacted, so each record needs a key.`,
      'give all of them one with -k KEY, or each its own with -K SEPARATOR or --json.',
    );
  }
  const report = new ProduceReport(topic, options.acks, printAboveProgress);
  const traces =
    options.trace === true
      ? new TraceReport((text) => printAboveProgress(text, printLines))
      : undefined;
  const producer = new LineProducer({
    kafka: await run.kafka(),
    topic,
    partitionCount,
    ...(partition === undefined ? {} : { partition }),
    acks: options.acks,
    batchBytesMax: Math.min(options.batchBytes, messageBytesMax),
    messageBytesMax,
    lingerMs: options.lingerMs,
    compression: options.compression ?? 'none',
    compress,
    waitingBytesMax: WAITING_BYTES_MAX,
    firstPartition: keylessPartition(partitionCount, leaderless, Math.random()),
    report,
    traces,
  });
  if (lineBytesMaxOf({ format, key, separator, messageBytesMax }) < 0) {
    throw new CliError(`The key alone exceeds the maximum batch size of "${topic}".`);
  }
  const pumping: ReadInputOptions = {
    input: run.input,
    interrupted,
    format,
    encoding: options.encoding,
    key,
    separator,
    headers: options.header ?? [],
    keepsPartitions: partition === undefined && options.repartition !== true,
    partitionCount,
    messageBytesMax,
    isCompressed: compress !== undefined,
    stopsOnError: options.stopOnError === true,
    printNotice: printAboveProgress,
  };
  const job = { ...pumping, topic, rules, compress, previewFile: run.previewFile };
  // Connect before the check reads anything, because Ctrl-C cancels a connection attempt.
  await unlessInterrupted(producer.connect(interrupted), interrupted);
  const checked =
    format === 'json' &&
    (await checkImport(job).catch(async (error: unknown) => {
      await producer.close();
      throw error;
    }));
  const startedAt = performance.now();
  const stopAvoiding =
    partition === undefined && key === null
      ? avoidLeaderless(run, producer, leaderless)
      : undefined;
  const stopProgress = showProgress(report);
  const watch = new StallDetector({ topic, report, interrupted, printNotice: printAboveProgress });
  try {
    await Promise.race([readInput({ ...pumping, ...checked }, producer, report), watch.givenUp]);
  } finally {
    watch.stop();
    stopAvoiding?.();
    stopProgress();
    traces?.end();
    printNotice(report.summary((performance.now() - startedAt) / 1000));
    const closed = producer.close();
    // After Ctrl-C, do not keep the user waiting for an unresponsive broker.
    if (!interrupted.aborted) await closed;
  }
  if (report.rejectedRecords > 0) return 1;
  return interrupted.aborted ? 130 : 0;
}

/** Keeps records without a key away from partitions without a leader. Returns a function that stops. */
function avoidLeaderless(
  { client, topic }: ProduceRun,
  { chooser }: LineProducer,
  atStart: readonly number[],
): () => void {
  chooser.avoid(atStart);
  const stop = new AbortController();
  const follow = async (): Promise<never> => {
    for (;;) {
      await sleep(systemClock, LEADER_CHECK_MS, stop.signal);
      // The producer reports a cluster that does not respond.
      const [found] = await client.use((broker) => broker.describeTopics([topic])).catch(() => []);
      if (found?.partitions.length) chooser.avoid(leaderlessIn(found.partitions));
    }
  };
  follow().catch(() => undefined);
  return () => stop.abort();
}

interface Rules {
  readonly messageBytesMax: number;
  readonly rules: WriteRules;
}

async function readLimits(
  { client, topic, interrupted }: ProduceRun,
  partition: number | undefined,
): Promise<{ partitionCount: number; leaderless: number[] } & Rules> {
  const read = async (broker: BrokerApi) => {
    const found = await findTopic(broker, topic, partition);
    return {
      partitionCount: found.partitions.length,
      leaderless: leaderlessIn(found.partitions),
      ...(await readRules(broker, topic)),
    };
  };
  return await awaitMetadata(client, read, interrupted, GIVE_UP_MS);
}

/**
 * Reads the topic's batch size limit and whether its records need keys. A user without permission
 * to describe the topic's configs gets the default limit. The broker still rejects batches above
 * the real limit.
 */
async function readRules(broker: BrokerApi, topic: string): Promise<Rules> {
  const configs = await broker.describeTopicConfig(topic).catch((error: unknown) => {
    if (error instanceof BrokerError && error.errorName === 'TOPIC_AUTHORIZATION_FAILED') return [];
    throw error;
  });
  const rules = writeRulesIn(configs);
  if (rules.bytesMax !== undefined) return { messageBytesMax: rules.bytesMax, rules };
  // Loaded lazily, because the module is slow to load.
  const { SETTINGS } = await import('../../config/settings.ts');
  return { messageBytesMax: SETTINGS['message.max.bytes'].default, rules };
}

const CLEAR_LINE = '\r\u001b[K';

/**
 * Prints a message without garbling the progress line. It clears that line first, and the next
 * progress update redraws it below the message.
 */
function printAboveProgress(line: string, print = printNotice): void {
  if (process.stderr.isTTY) process.stderr.write(CLEAR_LINE);
  print(line);
}

function showProgress(report: ProduceReport): () => void {
  if (!process.stderr.isTTY) return () => {};
  const timer = setInterval(() => {
    const line = `${report.lines} lines, ${showBytes(report.bytes)} read, ${report.acknowledgedRecords} acknowledged`;
    process.stderr.write(`${CLEAR_LINE}${line}`);
  }, PROGRESS_MS);
  return () => {
    clearInterval(timer);
    process.stderr.write(CLEAR_LINE);
  };
}
