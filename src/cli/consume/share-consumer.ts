/**
 * `flotilla consume --share-group` reads as a member of a share group. It acquires one record at a
 * time and accepts it after writing it to standard output. It therefore never acquires a record
 * that it does not print, which would use up one of the record's delivery attempts.
 */
import { countOf, showBytes } from '../../base/format-units.ts';
import type { SharedMessage } from '../../client/types/share.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { unlessInterrupted } from '../shutdown-signals.ts';
import { kafkaConfig } from '../connect/client-library-config.ts';
import { LAST_WRITE_MS } from '../stall-timeouts.ts';
import { OutputClosed, printNotice, writeOutput } from '../output/stdout.ts';
import { findTopic } from '../find-topic.ts';
import { decodesRecords } from './decode-record.ts';
import { isFlushed, type GroupConsumeRun } from './group-consumer.ts';
import { RecordOutput } from './record-output.ts';
import { leaderlessNotices } from './stall-notices.ts';
import { awaitMetadata } from '../connect/await-metadata.ts';

export async function runShareConsume(run: GroupConsumeRun): Promise<void> {
  const { client, connector, topic, options, interrupted } = run;
  const found = awaitMetadata(client, (broker) => findTopic(broker, topic), interrupted);
  for (const notice of leaderlessNotices(await unlessInterrupted(found, interrupted)))
    printNotice(notice);
  const { groupId, count: recordsMax = Number.POSITIVE_INFINITY, format } = options;
  const output = new RecordOutput({ recordsMax, format, write: writeOutput });
  const decode =
    options.isRaw === true ? undefined : decodesRecords(topic, (call) => client.use(call));
  const { Kafka } = await import('../../client/node/kafka.ts');
  const kafka = new Kafka(await kafkaConfig(client, connector, 'flotilla-consume'));
  // Do not set a dead-letter topic, because reading from the command line must not change the
  // group's configs.
  const worker = kafka.shareConsumer({ groupId, concurrency: 1, deadLetterTopic: false });
  const stop = (): Promise<void> => worker.stop({ graceMs: LAST_WRITE_MS });
  let isReaderGone = false;
  try {
    await worker.subscribe({ topics: [topic], fromBeginning: options.isFromStart });
    for await (const message of worker.messages({ signal: interrupted })) {
      const record = recordOf(message);
      output.add(message, (await decode?.(record, message.partition)) ?? record);
      if (!(await isFlushed(output, interrupted))) break;
      // If this is the last record to print, stop the worker before acknowledging it. Otherwise the
      // acknowledgment would let the worker acquire another record.
      const stopped = output.isComplete ? stop() : undefined;
      await Promise.all([message.ack(), stopped]);
    }
  } catch (error) {
    if (interrupted.aborted && !(error instanceof OutputClosed)) return;
    isReaderGone = error instanceof OutputClosed;
    throw error;
  } finally {
    await stop();
    if (!isReaderGone)
      printNotice(`${countOf(output.records, 'record')}, ${showBytes(output.bytes)}`);
  }
}

function recordOf({ offset, timestamp, key, value, headers }: SharedMessage): RecordView {
  const all = Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map((one) => ({
      key: name,
      value: typeof one === 'string' ? Buffer.from(one) : (one ?? null),
    })),
  );
  return { offset: Number(offset), timestampMs: Number(timestamp), key, value, headers: all };
}
