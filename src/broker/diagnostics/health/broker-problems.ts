/** The problems that each running broker reports about itself. */
import type { LeaderBlocker, UncompactedPartition } from '../../../api/views/brokers.ts';
import { shellOperand } from '../../../base/shell-quoting.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { Growth } from '../../../metadata/internal-topic-growth.ts';
import type { HealthWarning, HealthProblem } from '../../../api/broker-api.ts';
import type { Overdue } from '../../../features/scheduling/requests.ts';
import {
  fillingDiskWarnings,
  fullDiskReasons,
  type FillingDisk,
  type LargeTopic,
} from './full-disk.ts';
import type { ArchiveStatus } from '../../../api/archive-status.ts';
import type { Asked, HealthQueries, BrokerState } from './health-queries.ts';
import { clockReasons } from './clock-skew.ts';
import { archiveReasons, stoppedRestoreReasons } from './archive-problems.ts';
import { brokerSubject } from '../../../model/problem.ts';

const OVERDUE_MS_MAX = 5 * 60_000;

/**
 * Queries each broker for problems that the partition state does not show. For example, a leader
 * with a full disk rejects writes, but it stays in sync and remains the leader so that it can serve
 * reads.
 */
export async function stateReasons(
  brokers: readonly Asked[],
  outOfSyncAndFull: ReadonlyMap<NodeId, readonly LargeTopic[]>,
  image: MetadataImage,
  { stateOf }: HealthQueries,
): Promise<{ problems: HealthProblem[]; warnings: HealthWarning[] }> {
  const filling = new Map<NodeId, FillingDisk>();
  const ahead = new Map<NodeId, number>();
  const archives = new Map<NodeId, ArchiveStatus | undefined>();
  const growths: HealthProblem[] = [];
  const copies: HealthProblem[] = [];
  const delays = new Set<string>();
  const overdue: Overdue[] = [];
  const withoutRestore = new Set<NodeId>();
  const disks = new Map(outOfSyncAndFull);
  const obstacles = await reasonsOf(brokers, async (nodeId) => {
    // Ask twice, so that one pause of a busy broker does not make the cluster unhealthy.
    const state = (await stateOf(nodeId)) ?? (await stateOf(nodeId));
    if (state === undefined) {
      return {
        kind: 'broker-silent',
        subject: brokerSubject(nodeId),
        text: `Broker ${nodeId} did not respond, so its disk, clock and backup were not checked.`,
        next: 'npx flotilla doctor',
      };
    }
    archives.set(nodeId, state.archive);
    const { obstacle, uncompacted, clockAheadMs, pendingGrowths = [] } = state;
    growths.push(...pendingGrowths.map(growthReason));
    if (state.setAside !== undefined) copies.push(setAsideReason(nodeId, state.setAside));
    if (state.recoveryDelay !== undefined) delays.add(state.recoveryDelay);
    if (state.isRestoreIdle === true) withoutRestore.add(nodeId);
    if (state.fullDisk !== undefined) disks.set(nodeId, state.fullDisk);
    // The reason for a full disk may already have a command, which also frees space.
    const largest = state.fullDisk?.[0];
    if (state.fillingDisk !== undefined && (largest?.limit ?? largest?.expiredBefore) === undefined)
      filling.set(nodeId, state.fillingDisk);
    if (state.overdue !== undefined) overdue.push(state.overdue);
    if (clockAheadMs !== undefined) ahead.set(nodeId, clockAheadMs);
    // Report the reason for rejected writes first, because a full disk also explains why compaction
    // fails.
    if (obstacle !== undefined) return faultReason(nodeId, obstacle, state);
    return uncompacted && compactionReason(nodeId, uncompacted);
  });
  const problems = [
    ...Array.from(delays, (text): HealthProblem => ({
      kind: 'recovery-delayed',
      subject: 'cluster',
      text,
    })),
    ...obstacles,
    ...fullDiskReasons(disks),
    ...copies,
    ...growths,
    ...overdueReasons(overdue),
    ...clockReasons(ahead, image.brokers),
    ...archiveReasons(archives, image),
    ...(withoutRestore.size === brokers.length ? stoppedRestoreReasons(image) : []),
  ];
  return { problems, warnings: fillingDiskWarnings(filling) };
}

export async function reasonsOf(
  brokers: readonly Asked[],
  ask: (nodeId: NodeId) => Promise<HealthProblem | undefined>,
): Promise<HealthProblem[]> {
  const answers = await Promise.all(brokers.map(({ nodeId }) => ask(nodeId)));
  return answers.filter((reason) => reason !== undefined);
}

export function faultReason(
  nodeId: NodeId,
  { partition, reason }: LeaderBlocker,
  state: BrokerState | undefined,
): HealthProblem {
  const subject = brokerSubject(nodeId);
  const text = `Broker ${nodeId}, ${partition}: ${reason.replace(/\.$/, '')}.`;
  // `fullDiskReasons` gives the command for a full disk.
  if (state?.fullDisk !== undefined) return { kind: 'disk-full', subject, text };
  return {
    kind: 'replica-failed',
    subject,
    text,
    next: `npx flotilla raft describe ${shellOperand(partition)}`,
  };
}

function setAsideReason(nodeId: NodeId, directory: string): HealthProblem {
  return {
    kind: 'records-set-aside',
    subject: brokerSubject(nodeId),
    text: `A recovery removed records from broker ${nodeId}, which kept them in ${directory}; export those that you need, then delete that directory.`,
    next: `npx flotilla log export --data ${shellOperand(`${directory}/1`)} --topic TOPIC`,
  };
}

function overdueReasons(all: readonly Overdue[]): HealthProblem[] {
  const [worst] = all.toSorted((a, b) => b.ms - a.ms);
  if (worst === undefined || worst.ms < OVERDUE_MS_MAX) return [];
  const text = `A scheduled record for ${worst.topic} is ${Math.floor(worst.ms / 60_000)} min overdue; the brokers' logs say why.`;
  return [
    {
      kind: 'schedule-overdue',
      subject: 'cluster',
      text,
      next: `npx flotilla scheduled list ${shellOperand(worst.topic)}`,
    },
  ];
}

function growthReason({ topic, replicationFactor }: Growth): HealthProblem {
  return {
    kind: 'under-replicated',
    subject: `topic ${topic}`,
    text: `The topic ${topic} has fewer than ${replicationFactor} replicas; the controller adds them when enough brokers are reachable.`,
    next: `npx flotilla topic describe ${shellOperand(topic)}`,
  };
}

function compactionReason(
  nodeId: NodeId,
  { partition, reason, others }: UncompactedPartition,
): HealthProblem {
  const more = others === 0 ? '' : ` and ${others} more`;
  const text = `Broker ${nodeId} cannot compact ${partition}${more}: ${reason.replace(/\.$/, '')}.`;
  const topic = partition.slice(0, partition.lastIndexOf('/'));
  return {
    kind: 'compaction',
    subject: brokerSubject(nodeId),
    text,
    next: `npx flotilla topic describe ${shellOperand(topic)}`,
  };
}
