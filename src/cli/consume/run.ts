/** `flotilla consume` writes committed records to standard output. */
import type { BrokerApi } from '../../api/broker-api.ts';
import { onAbort } from '../../base/abort-signal-listeners.ts';
import { countOf, showBytes } from '../../base/format-units.ts';
import { systemClock } from '../../client/system-clock.ts';
import { withTimeout } from '../../platform/timers.ts';
import type { ConnectionFactory } from '../connect/connection-factory.ts';
import { kafkaConfig } from '../connect/client-library-config.ts';
import { installNatives } from '../../nodejs/natives.ts';
import { ClusterClient } from '../connect/cluster-client.ts';
import { mayReadAgain, retrying } from '../connect/retry-rules.ts';
import { unlessInterrupted } from '../shutdown-signals.ts';
import { LAST_WRITE_MS } from '../stall-timeouts.ts';
import { OutputClosed, printNotice, writeOutput } from '../output/stdout.ts';
import { findTopic } from '../find-topic.ts';
import { decodesRecords } from './decode-record.ts';
import type { RangeReader, RangeReaderOptions } from './range-reader.ts';
import type { RecordWriter } from './output-formats.ts';
import { RecordOutput } from './record-output.ts';
import {
  awaitOffsets,
  limitTransactionWait,
  watchOutages,
  watchTransactions,
} from './stall-notices.ts';
import { TableOutput } from './table-output.ts';
import type { GapPolicy, StartAt } from './parse-offset-option.ts';
import { resolveRange, type ReadRange } from './resolve-offset-range.ts';
import type { Position } from '../../model/position.ts';
import { timeRangeOf, type WantedKeys } from '../../client/topic-reader/read-options.ts';
import { PartialResult, readAvailable } from '../partial-result.ts';
import { partitionsIn, unavailableNotice } from '../../api/views/unavailable-partitions.ts';
import { leaderlessIn } from '../../record/keyless-partition.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';

export interface ConsumeOptions {
  readonly startAt: StartAt;
  readonly partition?: number;
  readonly keys?: WantedKeys | undefined;
  readonly count?: number;
  readonly exitAtEnd?: boolean;
  readonly until?: Position | undefined;
  readonly gapPolicy?: GapPolicy | undefined;
  /** Print only the last record of each key. */
  readonly isTable?: boolean;
  /** Print keys and values undecoded, even if the brokers know their schemas. */
  readonly isRaw?: boolean;
  /** Also print the records of open and aborted transactions. */
  readonly readUncommitted?: boolean;
  readonly format: RecordWriter;
}

export interface ConsumeRun {
  readonly client: ClusterClient;
  readonly connector: ConnectionFactory;
  readonly topic: string;
  readonly options: ConsumeOptions;
  readonly interrupted: AbortSignal;
}

export async function runConsume(run: ConsumeRun): Promise<void> {
  const { client, topic, options } = run;
  installNatives();
  const startedMs = Date.now();
  const { isTable = false, exitAtEnd = isTable, readUncommitted = false } = options;
  const lookUp = () =>
    readAvailable(
      client,
      (broker) => resolveRanges(broker, topic, { ...options, exitAtEnd }),
      (found) => unavailableNotice(found.unavailable),
    );
  const resolving = awaitOffsets(
    lookUp,
    { topic, exitAtEnd },
    { clock: systemClock, printNotice, signal: run.interrupted },
  );
  const { ranges, unavailable } = await unlessInterrupted(resolving, run.interrupted);
  const missing = unavailableNotice(unavailable);
  const output = new (isTable ? TableOutput : RecordOutput)({
    recordsMax: options.count ?? Number.POSITIVE_INFINITY,
    format: options.format,
    write: writeOutput,
  });
  const decode =
    options.isRaw === true ? undefined : decodesRecords(topic, (call) => client.use(call));
  const reader = await createReader(run, {
    topic,
    ranges,
    partition: options.partition,
    unavailable,
    keys: options.keys,
    times: timeRangeOf(options.startAt, options.until),
    gapPolicy: options.gapPolicy,
    exitAtEnd,
    readUncommitted,
    output,
    decode,
    printNotice,
  });
  const stop = new AbortController();
  onAbort(run.interrupted, () => stop.abort());
  const notices = { clock: systemClock, printNotice, signal: stop.signal };
  const watchers = [watchOutages(() => reader.outage(), client.urls, notices)];
  if (!exitAtEnd && missing !== undefined) {
    printNotice(`${missing} Reading the other partitions meanwhile.`);
    // Waiting producers write as soon as the leader is back, which is before its end is looked up.
    const startAt: StartAt =
      options.startAt.kind === 'end' ? { kind: 'time', timestampMs: startedMs } : options.startAt;
    const addLater = async (tp: TopicPartition): Promise<void> => {
      const resolve = () => client.use((broker) => resolveRange(broker, tp, startAt, options));
      const range = await retrying(resolve, {
        giveUpAfterMs: Infinity,
        mayRepeat: mayReadAgain,
        signal: stop.signal,
      });
      stop.signal.throwIfAborted();
      printNotice(`${showTopicPartition(tp)} has a leader again.`);
      reader.addPartition(tp.partition, { offset: range.start });
    };
    watchers.push(
      new Promise((_, reject) => void Promise.all(unavailable.map(addLater)).catch(reject)),
    );
  }
  if (exitAtEnd) {
    const limit = async (): Promise<void> => {
      for (const [partition, { start, end, blockedAt }] of ranges) {
        if (blockedAt === undefined || start >= end) continue;
        await limitTransactionWait((call) => client.use(call), { topic, partition }, end, notices);
      }
    };
    watchers.push(new Promise((_, reject) => void limit().catch(reject)));
  }
  if (!exitAtEnd && !readUncommitted) {
    const atEnd = { ...options, startAt: { kind: 'end' } } as const;
    watchers.push(
      watchTransactions(
        topic,
        async () => (await client.use((broker) => resolveRanges(broker, topic, atEnd))).ranges,
        notices,
      ),
    );
  }
  const watching = Promise.race(watchers).catch((error: unknown) => {
    if (!stop.signal.aborted) throw error;
    // Flush the records already read, but wait only briefly, because the output may be blocked.
    return withTimeout(systemClock, LAST_WRITE_MS, output.flush(), () => undefined);
  });
  let isReaderGone = false;
  try {
    await Promise.race([reader.run(stop.signal), watching]);
    // Skip `finish` after Ctrl-C, because `--table` would print an incomplete table without any
    // warning.
    if (run.interrupted.aborted) return;
    const hasEnough = output.isComplete;
    await output.finish();
    if (exitAtEnd && missing !== undefined) {
      if (!hasEnough) throw new PartialResult(missing);
      printNotice(missing);
    }
  } catch (error) {
    // If the program that reads the output has closed it, there is no way to know how many records
    // that program received. In that case, the `finally` block does not print the record count.
    isReaderGone = error instanceof OutputClosed;
    throw error;
  } finally {
    stop.abort();
    if (!isReaderGone)
      printNotice(`${countOf(output.records, 'record')}, ${showBytes(output.bytes)}`);
  }
}

/** Loads the client library only now, so that other commands start without it. */
async function createReader(
  { client, connector }: ConsumeRun,
  options: RangeReaderOptions,
): Promise<RangeReader> {
  const [{ RangeReader }, { contextOf }, { installCodecs }, { nodePlatform }] = await Promise.all([
    import('./range-reader.ts'),
    import('../../client/client-context.ts'),
    import('../../client/node/load-compression-codecs.ts'),
    import('../../client/node/node-platform.ts'),
  ]);
  installCodecs();
  const config = await kafkaConfig(client, connector, 'flotilla-consume');
  return new RangeReader(contextOf(config, nodePlatform), options);
}

/** Skips the partitions without a leader, unless there is no other. */
async function resolveRanges(
  broker: BrokerApi,
  topic: string,
  options: ConsumeOptions,
): Promise<{ ranges: Map<number, ReadRange>; unavailable: TopicPartition[] }> {
  const found = await findTopic(broker, topic, options.partition);
  const wanted = found.partitions.filter(
    (one) => one.partition === (options.partition ?? one.partition),
  );
  const leaderless = leaderlessIn(wanted);
  const skipped = leaderless.length < wanted.length ? leaderless : [];
  const partitions = wanted.map((one) => one.partition).filter((one) => !skipped.includes(one));
  const ranges = partitions.map(
    async (partition) =>
      [
        partition,
        await resolveRange(broker, { topic, partition }, options.startAt, options),
      ] as const,
  );
  return { ranges: new Map(await Promise.all(ranges)), unavailable: partitionsIn(topic, skipped) };
}
