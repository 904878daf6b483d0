/**
 * Shared by all commands that move replicas: shows the plan, starts the moves, and optionally waits
 * for them.
 */
import type { Command } from 'commander';
import type { BrokerApi } from '../../api/broker-api.ts';
import { listMoves } from '../../broker/admin-operations/list-partition-reassignments.ts';
import { movePartitions } from '../../broker/admin-operations/reassign-partitions.ts';
import { listBrokers, type BrokerList } from '../../broker/admin-operations/list-brokers.ts';
import type { ReplicaPlacement, EligibleBrokers } from '../../metadata/broker-loads.ts';
import { ratePart } from '../../metadata/apply-reassignment-records.ts';
import { wantedOf, type PlannedMove } from '../../metadata/plan-replica-balancing.ts';
import { locationsOf } from '../../metadata/rack-aware-placement.ts';
import type { CopyRate } from '../../model/replication-throttle-rate.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { parseInteger } from '../option-value-parsers.ts';
import type { BrokerOption } from '../connect/broker-urls.ts';
import { addReadingOptions, changeCluster, printStep, readFromCluster } from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import { renderTable, type Column } from '../output/table.ts';
import { changeRates, parseRate, RATE_HELP } from './replication-throttle.ts';
import {
  MOVING_EXIT_CODE,
  STALL_TIMEOUT_S,
  watchMoves,
  type WatchOptions,
} from './watch-reassignments.ts';

export interface MoveOptions extends WatchOptions {
  readonly dryRun?: boolean;
  readonly watch?: boolean;
  readonly rate?: CopyRate;
  /** Set if the command applies to a single topic. */
  readonly topic?: string;
}

const SECONDS_MAX = 0x7fff_ffff;

export function addMoveOptions(command: Command): Command {
  return addWatchOptions(
    addReadingOptions(command)
      .option('--dry-run', 'only show what would move')
      .option('--rate <size>', RATE_HELP, parseRate),
  );
}

export function addWatchOptions(command: Command): Command {
  return command
    .option('--watch', 'show the progress until everything has moved')
    .option(
      '--patience <seconds>',
      `while waiting: exit with code ${MOVING_EXIT_CODE} if nothing moves for this long; the cluster continues later`,
      parseInteger(0, SECONDS_MAX),
      STALL_TIMEOUT_S,
    );
}

export interface ClusterPlacement {
  readonly placements: readonly ReplicaPlacement[];
  readonly brokers: BrokerList['brokers'];
  readonly eligibleBrokers: EligibleBrokers;
}

export async function readPlacement(option: BrokerOption): Promise<ClusterPlacement> {
  return readFromCluster(option, placementsIn);
}

export async function placementsIn(broker: BrokerApi): Promise<ClusterPlacement> {
  // Call `listMoves` first. It brings the broker's metadata up to date, so that `describeTopics`
  // does not return stale assignments.
  const moving = await broker.ask(listMoves, {});
  const { brokers } = await broker.ask(listBrokers, {});
  const topics = await broker.describeTopics();
  const targets = new Map(moving.map((move) => [showTopicPartition(move), move.target]));
  const placements = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition, replicas }) => {
      const tp = { topic: name, partition };
      return { ...tp, replicas: targets.get(showTopicPartition(tp)) ?? replicas };
    }),
  );
  const eligibleBrokers = {
    ids: brokers.filter(({ state }) => state === 'active').map(({ nodeId }) => nodeId),
    ...locationsOf(brokers),
  };
  return { placements, brokers, eligibleBrokers };
}

const PLAN_COLUMNS: readonly Column<PlannedMove>[] = [
  { head: 'PARTITION', cell: (move) => showTopicPartition(move) },
  { head: 'FROM', cell: (move) => move.from.join(' ') },
  { head: 'TO', cell: (move) => move.to.join(' ') },
];

export async function startMoves(
  moves: readonly PlannedMove[],
  reason: string,
  options: MoveOptions,
): Promise<void> {
  const settings = { reason, validateOnly: options.dryRun ?? false, ...ratePart(options.rate) };
  const slower = await changeRates(moves, settings, options);
  if (moves.length > 0) {
    await changeCluster(options, (broker) =>
      broker.ask(movePartitions, { moves: wantedOf(moves), ...settings }),
    );
    await printStep(options, renderTable(PLAN_COLUMNS, moves));
  } else if (slower === 0) await printStep(options, 'Nothing needs to move.');
  if (options.dryRun === true) return;
  if (options.watch === true) await watchMoves(options);
  else if (moves.length > 0) printNotice('Watch it with: npx flotilla cluster moves --watch');
}
