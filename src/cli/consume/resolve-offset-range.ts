import type { ListedOffset, BrokerApi } from '../../api/broker-api.ts';
import {
  isDeleted,
  deletedMessage,
  findRetainedTime,
  type ListOffset,
} from '../../api/read-range.ts';
import { BrokerError } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Isolation } from '../../model/isolation-level.ts';
import { CliError } from '../cli-error.ts';
import type { GapPolicy, StartAt } from './parse-offset-option.ts';

export interface ReadRange {
  readonly start: number;
  /**
   * The partition's end offset (exclusive) at the time of the request. This is the high watermark
   * with `exitAtEnd` or `readUncommitted`, and otherwise the last stable offset.
   */
  readonly end: number;
  /** The first offset of the oldest open transaction. Absent if there is none. */
  readonly blockedAt?: number;
}

interface RangeOptions extends Isolation {
  readonly exitAtEnd?: boolean;
  readonly gapPolicy?: GapPolicy | undefined;
}

/** Resolves the start offset for reading a partition, and the partition's current end offset. */
export async function resolveRange(
  broker: BrokerApi,
  partition: TopicPartition,
  startAt: StartAt,
  { readUncommitted = false, exitAtEnd = false, gapPolicy }: RangeOptions = {},
): Promise<ReadRange> {
  const lookUp: ListOffset = (at, readCommitted = !readUncommitted && !exitAtEnd) =>
    broker.listOffsets({ ...partition, at, readCommitted });
  const list = async (...request: Parameters<ListOffset>) => (await lookUp(...request)).offset;
  // The earliest offset of a tiered topic is in the archive, which may be unreachable.
  const logStart = startAt.kind === 'end' ? undefined : await lookUp({ kind: 'earliest' });
  const earliest = logStart?.offset ?? 0;
  // Query the high watermark first and the last stable offset second. The gap between them is
  // reported as held back by an open transaction. In the opposite order, records produced between
  // the two requests would be counted in that gap.
  const latest = (await list({ kind: 'latest' }, false)) ?? earliest;
  const stable = readUncommitted ? latest : ((await list({ kind: 'latest' }, true)) ?? latest);
  const end = exitAtEnd ? latest : Math.min(latest, stable);
  const ending = stable < latest ? { end, blockedAt: stable } : { end };
  switch (startAt.kind) {
    case 'start':
      return { start: earliest, ...ending };
    case 'end':
      return { start: end, ...ending };
    case 'last':
      return { start: Math.max(earliest, end - startAt.count), ...ending };
    case 'time': {
      const allowsGaps = gapPolicy === undefined ? !exitAtEnd : gapPolicy === 'continue';
      const found = await findTime(lookUp, partition, startAt.timestampMs, allowsGaps);
      return { start: found ?? end, ...ending };
    }
    case 'offset':
      if (gapPolicy !== 'continue') checkRetained(partition, startAt.offset, logStart!);
      if (startAt.offset > latest) {
        throw new CliError(
          `${partition.topic}/${partition.partition} has offsets from ${earliest} up to but not including ${latest}; ${startAt.offset} is out of range.`,
          'read from the start with: -o start',
        );
      }
      return { start: startAt.offset, ...ending };
  }
}

async function findTime(
  list: ListOffset,
  tp: TopicPartition,
  timestampMs: number,
  allowsGaps: boolean,
): Promise<number | undefined> {
  if (allowsGaps) return (await list({ kind: 'timestamp', timestampMs })).offset;
  return findRetainedTime(list, tp, timestampMs).catch(explainDeleted);
}

export function explainDeleted(error: unknown): never {
  const isGone = error instanceof BrokerError && error.errorName === 'OFFSET_OUT_OF_RANGE';
  throw isGone ? deletedError(error.message) : error;
}

function checkRetained(tp: TopicPartition, offset: number, earliest: ListedOffset): void {
  if (isDeleted(earliest, offset)) throw deletedError(deletedMessage(tp, offset, earliest.offset!));
}

export function deletedError(sentence: string): CliError {
  return new CliError(
    `OFFSET_OUT_OF_RANGE: ${sentence}`,
    'use what is left with: --gap-policy continue',
  );
}
