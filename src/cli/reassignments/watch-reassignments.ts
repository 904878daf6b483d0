/**
 * Shows the partitions being moved, and optionally waits for the moves to finish. If the moves stay
 * blocked, the command prints the reason and exits. The cluster still resumes the moves as soon as
 * it can.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi } from '../../api/broker-api.ts';
import type { MoveProgress, MovingPartition } from '../../api/views/reassignments.ts';
import { countOf } from '../../base/format-units.ts';
import { listMoves } from '../../broker/admin-operations/list-partition-reassignments.ts';
import { progressOfMove } from '../../cluster/reassignments/reassignment-progress.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { mayReadAgain } from '../connect/retry-rules.ts';
import { printStep, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import { renderTable, type Column } from '../output/table.ts';
import { rateColumns, RateMeter } from './replication-throttle.ts';

/** The exit code if moves are still running or blocked. */
export const MOVING_EXIT_CODE = 10;
/**
 * By default, the command gives up after all moves have been blocked for this long. This leaves
 * enough time for a broker to restart.
 */
export const STALL_TIMEOUT_S = 120;
const WATCH_MS = 1000;
const SHOWN_MAX = 20;

export interface WatchOptions extends ReadingOptions {
  /** How many seconds all moves may stay blocked before the command gives up. */
  readonly patience?: number;
}

type ShownMove = MovingPartition & MoveProgress;

const COLUMNS: readonly Column<ShownMove>[] = [
  { head: 'PARTITION', cell: (move) => showTopicPartition(move) },
  { head: 'FROM', cell: (move) => move.before.join(' ') },
  { head: 'TO', cell: (move) => move.target.join(' ') },
  { head: 'COPIED', cell: ({ percent }) => (percent === undefined ? '' : `${percent} %`) },
  { head: 'STATE', cell: (move) => move.state },
  { head: 'REASON', cell: (move) => move.reason },
];

interface MovesSnapshot {
  /** Number of partitions still moving. */
  readonly count: number;
  /** The first of them, with their progress. */
  readonly shown: readonly ShownMove[];
  /** Why all moves are blocked. Undefined if at least one is making progress. */
  readonly obstacle?: string;
}

/**
 * Prints the moves in progress. The copy rate needs two samples, so it is shown only with
 * `--watch`, which supplies `meter`.
 */
export async function showMoves(option: ReadingOptions, meter?: RateMeter): Promise<MovesSnapshot> {
  const { moves, shown, obstacle } = await readFromCluster(option, pollMoves);
  if (moves.length === 0) {
    await printStep(option, 'No partition is moving.');
    return { count: 0, shown };
  }
  await printStep(option, renderTable([...COLUMNS, ...rateColumns(meter)], shown));
  if (shown.length < moves.length) {
    await printStep(option, `And ${countOf(moves.length - shown.length, 'more partition')}.`);
  }
  return { count: moves.length, shown, ...(obstacle === undefined ? {} : { obstacle }) };
}

async function pollMoves(broker: BrokerApi): Promise<{
  readonly moves: readonly MovingPartition[];
  readonly shown: readonly ShownMove[];
  readonly obstacle: string | undefined;
}> {
  const moves = await broker.ask(listMoves, {});
  const { brokers, controller } = await broker.describeCluster();
  const connected = new Set(brokers.filter((one) => one.isConnected).map((one) => one.nodeId));
  const progressFrom = (first: number): Promise<ShownMove[]> =>
    Promise.all(
      moves.slice(first, first + SHOWN_MAX).map(async (move) => {
        const { replicas } = await broker.describePartition(move);
        return { ...move, ...progressOfMove(move, replicas, (id) => connected.has(id)) };
      }),
    );
  const shown = await progressFrom(0);
  const [first] = shown;
  if (first === undefined) return { moves, shown, obstacle: undefined };
  if (controller === undefined) {
    return { moves, shown, obstacle: 'the metadata partition has no leader' };
  }
  for (let at = 0, some = shown; some.length > 0; some = await progressFrom((at += SHOWN_MAX))) {
    if (some.some(({ isBlocked }) => !isBlocked)) return { moves, shown, obstacle: undefined };
  }
  return { moves, shown, obstacle: `${showTopicPartition(first)} ${first.state}` };
}

/** Throws if all moves have been blocked for `patience` seconds. */
export async function watchMoves({
  patience = STALL_TIMEOUT_S,
  ...option
}: WatchOptions): Promise<void> {
  const meter = new RateMeter();
  let stuckSinceMs: number | undefined;
  let reportedError: string | undefined;
  for (;;) {
    const { count, obstacle } = await showMoves(option, meter).catch(
      (error: unknown): MovesSnapshot => {
        if (!(error instanceof Error) || !mayReadAgain(error)) throw error;
        if (reportedError !== error.message) printNotice(error.message);
        reportedError = error.message;
        return { count: 1, shown: [], obstacle: `the cluster is not responding: ${error.message}` };
      },
    );
    if (count === 0) return;
    const nowMs = performance.now();
    stuckSinceMs = obstacle === undefined ? undefined : (stuckSinceMs ?? nowMs);
    if (stuckSinceMs !== undefined && nowMs - stuckSinceMs >= 1000 * patience) {
      throw new CliError(
        `Nothing can move now: ${obstacle}`,
        'the cluster continues as soon as it can; then run the same command again.',
        MOVING_EXIT_CODE,
      );
    }
    await sleep(WATCH_MS);
  }
}
