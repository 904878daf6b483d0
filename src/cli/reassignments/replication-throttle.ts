/** `--rate`: sets the rate limit for copying replicas, and measures the actual rate. */
import { InvalidArgumentError } from 'commander';
import type { MoveProgress, MovingPartition } from '../../api/views/reassignments.ts';
import { countOf, showBytes } from '../../base/format-units.ts';
import { listMoves } from '../../broker/admin-operations/list-partition-reassignments.ts';
import {
  movePartitions,
  type MoveOptions as Settings,
} from '../../broker/admin-operations/reassign-partitions.ts';
import type { CopyRate } from '../../model/replication-throttle-rate.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { changeCluster, printStep, type ReadingOptions } from '../output-options.ts';
import type { Column } from '../output/table.ts';

export const RATE_HELP =
  'the copy rate of each broker per second, such as 50MB, or none for no limit; repeat the command to change it';

const UNITS: Readonly<Record<string, number>> = {
  kb: 1e3,
  mb: 1e6,
  gb: 1e9,
  kib: 2 ** 10,
  mib: 2 ** 20,
  gib: 2 ** 30,
};

/** The unit is required, because a user who types 50 does not mean 50 bytes. */
export function parseRate(text: string): CopyRate {
  if (text === 'none') return 0;
  const [, amount, unit = ''] =
    /^(\d{1,9}(?:\.\d{1,9})?) ?([kmg]i?b)(?:\/s)?$/i.exec(text.trim()) ?? [];
  const rate = Math.round(Number(amount) * (UNITS[unit.toLowerCase()] ?? Number.NaN));
  if (rate >= 1000) return rate;
  throw new InvalidArgumentError('It must be a size such as 500kB, 50MB or 1GB, or none.');
}

/**
 * Applies a new `--rate` to the partition moves that an earlier run of this command started and
 * that are still in progress. Those moves have the same `reason` as this run. Returns how many
 * there are.
 */
export async function changeRates(
  planned: readonly TopicPartition[],
  settings: Settings,
  options: ReadingOptions & { readonly topic?: string },
): Promise<number> {
  if (settings.rate === undefined) return 0;
  const names = new Set(planned.map(showTopicPartition));
  const count = await changeCluster(options, async (broker) => {
    const admin = broker;
    const running = (await admin.ask(listMoves, {})).filter(
      (move) =>
        move.reason === settings.reason &&
        (options.topic ?? move.topic) === move.topic &&
        !names.has(showTopicPartition(move)),
    );
    const same = running.map(({ topic, partition, target: replicas }) => {
      return { topic, partition, replicas };
    });
    if (same.length > 0) await admin.ask(movePartitions, { moves: same, ...settings });
    return same.length;
  });
  if (count === 0) return 0;
  const verb = settings.validateOnly === true ? 'would get' : count === 1 ? 'gets' : 'get';
  await printStep(options, `${countOf(count, 'partition')} being moved ${verb} the new rate.`);
  return count;
}

export type CopiedMove = MovingPartition & Pick<MoveProgress, 'copiedBytes'>;

/** Measures the copy rate between two polls of `--watch`. */
export class RateMeter {
  private readonly samples = new Map<string, { readonly atMs: number; readonly bytes: number }>();

  /**
   * Returns the move's copy rate in bytes per second. Returns undefined on the first poll, and if
   * the leader has changed since the previous poll.
   */
  rateOf(move: CopiedMove): number | undefined {
    if (move.copiedBytes === undefined) return undefined;
    const name = showTopicPartition(move);
    const before = this.samples.get(name);
    const now = { atMs: performance.now(), bytes: move.copiedBytes };
    this.samples.set(name, now);
    if (before === undefined || now.bytes < before.bytes) return undefined;
    return (1000 * (now.bytes - before.bytes)) / Math.max(1, now.atMs - before.atMs);
  }
}

export function rateColumns(meter: RateMeter | undefined): readonly Column<CopiedMove>[] {
  const limit: Column<CopiedMove> = { head: 'LIMIT', cell: ({ rate }) => showRate(rate) };
  if (meter === undefined) return [limit];
  return [{ head: 'RATE', cell: (move) => showRate(meter.rateOf(move)) }, limit];
}

function showRate(rate: number | undefined): string | undefined {
  return rate === undefined || rate === 0 ? undefined : `${showBytes(Math.round(rate))}/s`;
}
