/**
 * `flotilla consume -g` reads as a member of a consumer group. It commits offsets only for records
 * that it has written to standard output. So after a clean exit, the next member to read a
 * partition continues with the first record that was not printed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { countOf, showBytes } from '../../base/format-units.ts';
import type { KafkaBatch } from '../../client/consumer/kafka-batch.ts';
import type { Consumer, StreamBatch, StreamOptions } from '../../client/types/consumer.ts';
import { ClusterClient } from '../connect/cluster-client.ts';
import type { ConnectionFactory } from '../connect/connection-factory.ts';
import { orAborted } from '../../platform/timers.ts';
import { unlessInterrupted } from '../shutdown-signals.ts';
import { kafkaConfig } from '../connect/client-library-config.ts';
import { LAST_WRITE_MS } from '../stall-timeouts.ts';
import { OutputClosed, printNotice, writeOutput } from '../output/stdout.ts';
import { findTopic } from '../find-topic.ts';
import { type DecodeRecord, decodesRecords } from './decode-record.ts';
import type { RecordWriter } from './output-formats.ts';
import { RecordOutput } from './record-output.ts';
import { leaderlessNotices, limitNotices } from './stall-notices.ts';
import { awaitMetadata } from '../connect/await-metadata.ts';

export interface GroupConsumeOptions {
  readonly groupId: string;
  /** If true, partitions that have no committed offset are read from the beginning. */
  readonly isFromStart: boolean;
  readonly count?: number;
  /** Print keys and values undecoded, even if the brokers know their schemas. */
  readonly isRaw?: boolean;
  readonly readUncommitted?: boolean;
  readonly format: RecordWriter;
}

export interface GroupConsumeRun {
  readonly client: ClusterClient;
  readonly connector: ConnectionFactory;
  readonly topic: string;
  readonly options: GroupConsumeOptions;
  readonly interrupted: AbortSignal;
}

export async function runGroupConsume(run: GroupConsumeRun): Promise<void> {
  const { client, topic, options, interrupted } = run;
  // Look up the topic first, so that topic and connection errors read the same as in other
  // commands.
  const found = awaitMetadata(client, (broker) => findTopic(broker, topic), interrupted);
  for (const notice of leaderlessNotices(await unlessInterrupted(found, interrupted)))
    printNotice(notice);
  const output = new RecordOutput({
    recordsMax: options.count ?? Number.POSITIVE_INFINITY,
    format: options.format,
    write: writeOutput,
  });
  const consumer = await createConsumer(run);
  let isReaderGone = false;
  try {
    await consumer.connect({ signal: interrupted });
    await consumer.subscribe({ topics: [topic], fromBeginning: options.isFromStart });
    await writeBatches(consumer, output, run);
  } catch (error) {
    if (interrupted.aborted && !(error instanceof OutputClosed)) return;
    isReaderGone = error instanceof OutputClosed;
    throw error;
  } finally {
    // Leave the group, so that the other members need not wait for the session timeout.
    await consumer.disconnect();
    if (!isReaderGone)
      printNotice(`${countOf(output.records, 'record')}, ${showBytes(output.bytes)}`);
  }
}

async function createConsumer({ client, connector, options }: GroupConsumeRun): Promise<Consumer> {
  const { groupId, readUncommitted = false } = options;
  const { Kafka } = await import('../../client/node/kafka.ts');
  const config = await kafkaConfig(client, connector, 'flotilla-consume');
  const kafka = new Kafka({ ...config, ...limitNotices(printNotice) });
  const consumer = kafka.consumer({ groupId, readUncommitted });
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    const count = Object.values(payload.memberAssignment).flat().length;
    printNotice(`Joined group ${groupId} as ${payload.memberId}: ${countOf(count, 'partition')}.`);
  });
  consumer.on(consumer.events.GAP, ({ payload }) => {
    const { topic, partition, from, to } = payload;
    printNotice(
      `${topic}/${partition}: the records from offset ${from} to ${to ?? 'the end'} no longer exist.`,
    );
  });
  return consumer;
}

async function writeBatches(
  consumer: Consumer,
  output: RecordOutput,
  { client, topic, options, interrupted }: GroupConsumeRun,
): Promise<void> {
  const decode = options.isRaw === true ? same : decodesRecords(topic, (call) => client.use(call));
  const { LEAVES_RETRIES } = await import('../../client/consumer/earlier-retry-topics.ts');
  const streaming: StreamOptions & Record<symbol, true> = { [LEAVES_RETRIES]: true };
  const stream = consumer.stream(streaming);
  for (;;) {
    const next = await orAborted(stream.next(), interrupted);
    if (next === undefined || next.done === true) return;
    const last = await addBatch(next.value, output, decode);
    const isWritten = await isFlushed(output, interrupted);
    if (!isWritten || last === undefined) return;
    if (!output.isComplete && !interrupted.aborted) continue;
    const { partition } = next.value;
    await consumer.commitOffsets([{ topic, partition, offset: String(last + 1) }]);
    return;
  }
}

const same: DecodeRecord = (record) => record;

/** Returns the offset of the last record that was added to the output. */
async function addBatch(
  batch: StreamBatch,
  output: RecordOutput,
  decode: DecodeRecord,
): Promise<number | undefined> {
  let last: number | undefined;
  // Use the raw records instead of the kafkajs-style messages, which group headers by name and so
  // lose the order of the headers.
  for (const record of (batch as StreamBatch & KafkaBatch).records()) {
    if (output.isComplete) break;
    const decoded = decode(record, batch.partition);
    output.add(batch, decoded instanceof Promise ? await decoded : decoded);
    last = record.offset;
  }
  return last;
}

/**
 * Flushes the output and returns true. After Ctrl-C, it waits only briefly, and returns false if
 * the flush has not finished by then. A flush blocks when no process is reading the output.
 */
export async function isFlushed(output: RecordOutput, interrupted: AbortSignal): Promise<boolean> {
  const flushed = output.flush().then(() => true);
  if (await orAborted(flushed, interrupted)) return true;
  return await Promise.race([flushed, sleep(LAST_WRITE_MS, false)]);
}
