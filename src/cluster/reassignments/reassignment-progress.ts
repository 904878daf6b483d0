/**
 * Derives the progress of a partition move, and what it is waiting for, from the replica states and
 * broker connections.
 */
import type { MoveProgress } from '../../api/views/reassignments.ts';
import type { NodeId } from '../../model/ids.ts';
import type { FollowerProgress, ReplicaDescription, ReplicaState } from '../../api/broker-api.ts';

export interface MoveReplicas {
  /** The replicas after the move. */
  readonly target: readonly NodeId[];
  /** The replicas before the move. */
  readonly before: readonly NodeId[];
}

/** A replica that the leader has not heard from for this long counts as unreachable. */
const SILENT_MS_MAX = 10_000;

export function progressOfMove(
  { target, before }: MoveReplicas,
  replicas: readonly ReplicaDescription[],
  isConnected: (id: NodeId) => boolean,
): MoveProgress {
  const leader = replicas.find(isLeader);
  if (leader === undefined) {
    const running = before.filter(isConnected);
    const isMajority = 2 * running.length > before.length;
    return blocked(
      isMajority
        ? 'waits for a leader'
        : `waits for a majority: ${running.length} of ${before.length} brokers can be reached`,
    );
  }
  const { followers = [] } = leader;
  const learners = followers.filter(({ isLearner }) => isLearner === true);
  const isVoter = (id: NodeId): boolean =>
    id === leader.nodeId || followers.some((one) => one.nodeId === id && one.isLearner !== true);
  const joining = target.filter((id) => !isVoter(id));
  const away = joining.filter((id) => !isConnected(id));
  if (away.length > 0) return blocked(`waits for broker ${away.join(', ')}, which is away`);
  const fault = replicas.find(({ nodeId }) => joining.includes(nodeId) && faultOf(nodeId));
  if (fault !== undefined) {
    return blocked(`waits for broker ${fault.nodeId}: ${faultOf(fault.nodeId)}`);
  }
  const silentLearner = learners.find(isSilent);
  if (silentLearner !== undefined) {
    return blocked(`broker ${leader.nodeId} cannot reach broker ${silentLearner.nodeId}`);
  }
  const up = target.filter(isConnected);
  if (2 * up.length <= target.length) {
    const missing = target.filter((id) => !isConnected(id));
    return blocked(
      `waits for a majority of the new replicas; broker ${missing.join(', ')} is away`,
    );
  }
  if (joining.length > 0 && learners.length === 0) {
    return { percent: undefined, state: 'waits for its turn', isBlocked: false };
  }
  const size = leader.logEnd[0] - leader.logStartOffset;
  const lag = Math.max(0, ...learners.map((learner) => learner.lag));
  const percent = size === 0 ? 100 : Math.floor((100 * (size - Math.min(lag, size))) / size);
  const copiedBytes = learners.reduce((sum, one) => sum + (one.copiedBytes ?? 0), 0);
  const state = lag > 0 ? 'copies' : 'changes members';
  return { percent, ...(copiedBytes > 0 ? { copiedBytes } : {}), state, isBlocked: false };

  function faultOf(id: NodeId): string | undefined {
    const replica = replicas.find(({ nodeId }) => nodeId === id);
    const reason = replica?.isReachable === false ? replica.reason : replica?.fault;
    return reason?.replace(/\.$/, '');
  }
}

function blocked(state: string): MoveProgress {
  return { percent: undefined, state, isBlocked: true };
}

function isLeader(replica: ReplicaDescription): replica is ReplicaDescription & ReplicaState {
  return replica.isReachable && replica.role === 'leader';
}

function isSilent({ lastContactMs }: FollowerProgress): boolean {
  return lastContactMs !== undefined && lastContactMs > SILENT_MS_MAX;
}
