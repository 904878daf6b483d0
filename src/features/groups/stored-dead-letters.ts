/** Reads a dead-letter topic from inside a broker. */
import type { BrokerApi } from '../../api/broker-api.ts';
import { DEAD_LETTER_HEADERS } from '../../api/share/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import { sleep } from '../../platform/timers.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';

export interface ScanModules {
  readonly clock: Clock;
  readonly broker: () => Pick<BrokerApi, 'fetch' | 'listOffsets'>;
}

/** The record that a share group has given up on. */
export interface FailedJob extends TopicPartition {
  readonly groupId: string;
  readonly offset: number;
}

const FETCH_BYTES = 256 * 1024;
const decoder = new TextDecoder();

export async function boundsOf({ broker }: ScanModules, tp: TopicPartition) {
  const { offset: start = 0 } = await broker().listOffsets({ ...tp, at: { kind: 'earliest' } });
  const { offset: end = 0 } = await broker().listOffsets({ ...tp, at: { kind: 'latest' } });
  return { start, end };
}

export async function* recordsOf(
  { broker, clock }: ScanModules,
  tp: TopicPartition,
  from: number,
  end: number,
) {
  const bytesMax = end - from === 1 ? 1 : FETCH_BYTES;
  for (let offset = from; offset < end;) {
    const { batches } = await broker().fetch({
      ...tp,
      offset,
      bytesMin: 0,
      bytesMax,
      waitMsMax: 0,
    });
    if (batches.length === 0) throw new BrokerError('OFFSET_OUT_OF_RANGE');
    for (const batch of batches) {
      for (const record of iterateRecords(batch)) if (record.offset >= offset) yield record;
      offset = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
    }
    // A fetch from the cache would not let other work run.
    await sleep(clock, 1);
  }
}

/** Undefined unless the record is a share group's dead letter. */
export function failedJobIn(record: RecordView): FailedJob | undefined {
  const header = (what: keyof typeof DEAD_LETTER_HEADERS) =>
    textOf(record, DEAD_LETTER_HEADERS[what]);
  const [groupId, topic] = [header('group'), header('topic')];
  if (groupId === undefined || topic === undefined) return undefined;
  return {
    groupId,
    topic,
    partition: Number(header('partition')),
    offset: Number(header('offset')),
  };
}

export function textOf({ headers }: RecordView, name: string): string | undefined {
  const value = headers.find(({ key }) => key === name)?.value;
  return value ? decoder.decode(value) : undefined;
}
