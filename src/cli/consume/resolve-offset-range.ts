import type { BrokerApi, ListOffsetsRequest } from '../../api/broker-api.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Isolation } from '../../model/isolation-level.ts';
import { CliError } from '../cli-error.ts';
import type { StartAt } from './parse-offset-option.ts';

export interface ReadRange {
  readonly start: number;
  /**
   * The partition's end offset (exclusive) at the time of the request. This is the last stable
   * offset, or the high watermark with `readUncommitted`.
   */
  readonly end: number;
  /**
   * Number of offsets after `end` that an open transaction holds back. Absent if there are none.
   */
  readonly heldBack?: number;
}

/** Resolves the start offset for reading a partition, and the partition's current end offset. */
export async function resolveRange(
  broker: BrokerApi,
  partition: TopicPartition,
  startAt: StartAt,
  { readUncommitted = false }: Isolation = {},
): Promise<ReadRange> {
  const list = async (at: ListOffsetsRequest['at'], readCommitted = !readUncommitted) =>
    (await broker.listOffsets({ ...partition, at, readCommitted })).offset;
  // The earliest offset of a tiered topic is in the archive, which may be unreachable.
  const earliest = startAt.kind === 'end' ? 0 : ((await list({ kind: 'earliest' })) ?? 0);
  // Query the high watermark first and the last stable offset second. The gap between them is
  // reported as held back by an open transaction. In the opposite order, records produced between
  // the two requests would be counted in that gap.
  const latest = (await list({ kind: 'latest' }, false)) ?? earliest;
  const end = readUncommitted
    ? latest
    : Math.min(latest, (await list({ kind: 'latest' })) ?? latest);
  const ending = end < latest ? { end, heldBack: latest - end } : { end };
  switch (startAt.kind) {
    case 'start':
      return { start: earliest, ...ending };
    case 'end':
      return { start: end, ...ending };
    case 'last':
      return { start: Math.max(earliest, end - startAt.count), ...ending };
    case 'time': {
      const found = await list({ kind: 'timestamp', timestampMs: startAt.timestampMs });
      return { start: found ?? end, ...ending };
    }
    case 'offset':
      if (startAt.offset < earliest || startAt.offset > latest) {
        throw new CliError(
          `${partition.topic}/${partition.partition} has offsets from ${earliest} up to but not including ${latest}; ${startAt.offset} is out of range.`,
          'read from the start with: -o start',
        );
      }
      return { start: startAt.offset, ...ending };
  }
}
