import { Argument, type Command } from 'commander';
import type {
  FollowerProgress,
  PartitionDescription,
  ReplicaDescription,
} from '../../api/broker-api.ts';
import { partitionHistory } from '../../broker/admin-operations/partition-history.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { parseTopicPartition } from '../option-value-parsers.ts';
import { renderHistory } from '../history/render-partition-events.ts';
import { timeOption } from '../history/parse-time-option.ts';
import { withCommandName } from '../output/command-name.ts';
import { addReadingOptions, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { writeOutput } from '../output/stdout.ts';
import { renderJson, renderTable, type Column } from '../output/table.ts';
import { askPartition } from '../find-topic.ts';

export interface RaftRow {
  readonly replica: ReplicaDescription;
  /** The progress of this replica as its leader sees it. */
  readonly progress: FollowerProgress | undefined;
}

const RAFT_COLUMNS: readonly Column<RaftRow>[] = [
  { head: 'NODE', cell: ({ replica }) => replica.nodeId },
  { head: 'ROLE', cell: roleOf },
  { head: 'TERM', cell: ({ replica }) => (replica.isReachable ? replica.term : undefined) },
  {
    head: 'VOTED-FOR',
    cell: ({ replica }) => (replica.isReachable ? replica.votedFor : undefined),
  },
  { head: 'MATCH', cell: ({ replica, progress }) => showMatch(replica, progress) },
  { head: 'NEXT', cell: ({ progress }) => progress && showPair(progress.next) },
  {
    head: 'COMMIT',
    cell: ({ replica }) => (replica.isReachable ? showPair(replica.commitIndex) : undefined),
  },
  {
    head: 'LAG',
    cell: ({ replica, progress }) => (isLeader(replica) ? 0 : knownLag(progress)),
  },
  { head: 'LAST-CONTACT', cell: ({ progress }) => showContact(progress?.lastContactMs) },
];

/** Only the leader reports which replicas have no vote. */
function roleOf({ replica, progress }: RaftRow): string {
  if (progress?.isLearner) {
    if (!replica.isReachable) return 'unreachable learner';
    if (replica.role === 'follower') return 'learner';
  }
  return replica.isReachable ? replica.role : 'unreachable';
}

/**
 * Returns the follower's lag, or undefined if the leader has not heard from the follower in the
 * current term.
 */
function knownLag(progress: FollowerProgress | undefined): number | undefined {
  return progress?.lastContactMs === undefined ? undefined : progress.lag;
}

export function registerRaft(program: Command): void {
  const raft = program.command('raft').description('inspect the Raft group of a partition');
  registerDescribe(raft);
  registerHistory(raft);
}

function partitionArgument(): Argument {
  return new Argument('<topic/partition>', 'such as demo/0').argParser(parseTopicPartition);
}

function registerDescribe(raft: Command): void {
  const command = raft
    .command('describe')
    .description('show the role, term, vote and replication progress of every replica')
    .addArgument(partitionArgument());
  addReadingOptions(command).action(async (tp: TopicPartition, options: ReadingOptions) => {
    const partition = await readFromCluster(options, (broker) =>
      askPartition(broker, tp, () => broker.describePartition(tp)),
    );
    await writeOutput(
      options.format === 'json'
        ? renderJson(partition)
        : withCommandName(renderPartition(partition)),
    );
  });
}

interface HistoryOptions extends ReadingOptions {
  readonly at?: number;
}

function registerHistory(raft: Command): void {
  const command = raft
    .command('history')
    .description(
      'show the leaders of a partition over time, why they changed, and the events of each replica',
    )
    .addArgument(partitionArgument())
    .addOption(timeOption('show the leader at this time'));
  addReadingOptions(command).action(async (tp: TopicPartition, options: HistoryOptions) => {
    const history = await readFromCluster(options, (broker) =>
      askPartition(broker, tp, () => partitionHistory(broker, tp, options.at)),
    );
    await writeOutput(options.format === 'json' ? renderJson(history) : renderHistory(history));
  });
}

/**
 * Formats a partition's Raft state as a table.
 *
 * A log position is printed as a plain offset, or in the form `17+1`. The number after the plus
 * sign counts Raft's own entries, which have no Kafka offset. So `17` means everything below offset
 * 17, and `17+1` includes one Raft entry after that.
 */
export function renderPartition(partition: PartitionDescription): string {
  const leader = partition.leader === undefined ? 'no leader' : `leader ${partition.leader}`;
  const head = `${showTopicPartition(partition)}  ${leader}  epoch ${partition.leaderEpoch}\n\n`;
  const faults = partition.replicas.flatMap(describeFault);
  const tail = faults.length === 0 ? '' : `\n${faults.join('')}`;
  return `${head}${renderTable(RAFT_COLUMNS, raftRows(partition))}${tail}`;
}

export function raftRows(partition: PartitionDescription): RaftRow[] {
  // Two replicas may briefly both claim to be leader. The one with the higher term wins.
  const leaders = partition.replicas.flatMap((one) =>
    one.isReachable && isLeader(one) ? [one] : [],
  );
  const followers = leaders.sort((a, b) => b.term - a.term)[0]?.followers ?? [];
  return partition.replicas.map((replica) => ({
    replica,
    progress: followers.find((one) => one.nodeId === replica.nodeId),
  }));
}

function isLeader(replica: ReplicaDescription): boolean {
  return replica.isReachable && replica.role === 'leader';
}

function showMatch(
  replica: ReplicaDescription,
  progress: FollowerProgress | undefined,
): string | undefined {
  if (progress !== undefined) return showPair(progress.match);
  return replica.isReachable && replica.role === 'leader' ? showPair(replica.syncedEnd) : undefined;
}

function showPair([nextOffset, ordinal]: readonly [number, number]): string {
  return ordinal === 0 ? String(nextOffset) : `${nextOffset}+${ordinal}`;
}

function showContact(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : `${Math.round(ms)} ms ago`;
}

function describeFault(replica: ReplicaDescription): string[] {
  if (!replica.isReachable) return [`Node ${replica.nodeId}: ${replica.reason}\n`];
  return replica.fault === undefined
    ? []
    : [`Node ${replica.nodeId} has failed: ${replica.fault}\n`];
}
